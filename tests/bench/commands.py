#!/usr/bin/env python3
"""The CPU time of the commands that users type, for several builds in turn. A figure is the median of all rounds,
and each round has other seeds.

Only the README's sample has a history to bisect. The shop needs the programs that its README lists. The Go node and etcd
are correct here, so they have only passing seeds. Each command has one job.
"""

from __future__ import annotations

import argparse
import itertools
import os
import re
import shutil
import statistics
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path

from known_bugs import ROOT, cpu_seconds

Rows = Iterator[tuple[str, float]]


def cpu_so_far(pid: int) -> float:
    """Of a running process, and of the children that it has waited for."""
    ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def measure(gyre: Path, folder: Path, words: str, status: int, env: dict[str, str] | None = None) -> tuple[float, float]:
    """Returns the CPU seconds until the headline of a report, and until the end."""
    before, report, output = cpu_seconds(), 0.0, ""
    with subprocess.Popen(["sh", "-c", f'exec "$0" {words} --jobs 1', gyre], cwd=folder, env={**os.environ, **(env or {})},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as command:
        assert command.stdout is not None
        for line in command.stdout:
            output += line
            if line.startswith("# ") and report == 0:
                report = cpu_so_far(command.pid)
    if command.returncode != status:
        raise SystemExit(f"gyre {words} exited with {command.returncode}:\n{output}")
    return report, cpu_seconds() - before


def passing_seeds(gyre: Path, folder: Path, first: int, test: str = "default", env: dict[str, str] | None = None) -> Rows:
    words = f"sweep {test} --seeds {first}-{first + 23} --doublecheck-ratio 0 --time-budget 3600"
    yield "24 passing seeds", measure(gyre, folder, words, 0, env)[1]


def failing_sweep(gyre: Path, folder: Path, first: int, env: dict[str, str] | None = None) -> Rows:
    times = measure(gyre, folder, f"sweep --seeds {first}-{first + 99}", 1, env)
    return zip(("failing sweep, until its report", "failing sweep"), times)


def bisection(gyre: Path, folder: Path) -> float:
    """A build without --commits needs git to drive it, and gyre.toml in each commit's checkout."""
    if "--commits" in subprocess.check_output([gyre, "help", "bisect"], text=True):
        return measure(gyre, folder, "bisect seeds/*.json --commits", 0)[1]
    before = cpu_seconds()
    script = ('git reset HEAD~1 && git bisect start HEAD v1 && '
              'git bisect run "$0" replay --bisect --jobs 1 seeds/*.json && git bisect reset')
    subprocess.run(["sh", "-c", script, gyre], cwd=folder, check=True, capture_output=True)
    return cpu_seconds() - before


def sample(gyre: Path, folder: Path, first: int) -> Rows:
    subprocess.run([ROOT / "docs/sample/create", folder], check=True)
    yield from failing_sweep(gyre, folder, first)
    yield "bisection", bisection(gyre, folder)
    subprocess.run(["git", "checkout", "-q", "v1", "--", "broadcast.py"], cwd=folder, check=True)
    yield "replay of the fix", measure(gyre, folder, "replay seeds", 0)[1]
    yield from passing_seeds(gyre, folder, first)


def workload(gyre: Path, folder: Path, first: int) -> Rows:
    subprocess.run([gyre, "new", "python", "workload"], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    yield from failing_sweep(gyre, folder, first)
    server = folder / "workload/seatd.py"
    server.write_text(re.sub(r"  # The bug.*", "\n            save()", server.read_text()))
    yield "replay of the fix", measure(gyre, folder, "replay seeds", 0)[1]
    yield from passing_seeds(gyre, folder, first)


def shop(gyre: Path, folder: Path, first: int) -> Rows:
    shutil.copytree(ROOT / "workloads/examples/shop", folder, dirs_exist_ok=True)
    yield from failing_sweep(gyre, folder, first, {"BUG": "lost-update"})
    yield "replay of the fix", measure(gyre, folder, "replay seeds", 0, {"BUG": "none"})[1]
    yield from passing_seeds(gyre, folder, first, env={"BUG": "none"})


def go_node(gyre: Path, folder: Path, first: int) -> Rows:
    shutil.copy(ROOT / "build/tests/programs/nodes/go-broadcast", folder)
    yield from passing_seeds(gyre, folder, first, "-w broadcast --bin ./go-broadcast --time-limit 5")


def etcd(gyre: Path, folder: Path, first: int) -> Rows:
    for name in ("adapter.py", "etcd.py"):
        shutil.copy(ROOT / "workloads/adapters" / name, folder)
    yield from passing_seeds(gyre, folder, first, "-w lin-kv --bin ./etcd.py --node-count 3 --time-limit 5 --rate 50")


PROJECTS: dict[str, Callable[[Path, Path, int], Rows]] = {
    "sample": sample, "workload": workload, "shop": shop, "go": go_node, "etcd": etcd}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", type=lambda text: Path(text).resolve(), nargs="+")
    parser.add_argument("--projects", nargs="+", choices=PROJECTS, default=list(PROJECTS))
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    for name in options.projects:
        times: dict[str, dict[Path, list[float]]] = defaultdict(lambda: defaultdict(list))
        for first, gyre in itertools.product(range(1, 100 * options.rounds, 100), options.builds):
            # Nodes cannot see /tmp.
            with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
                os.chmod(folder, 0o755)
                for row, seconds in PROJECTS[name](gyre, Path(folder), first):
                    times[row][gyre].append(seconds)
        for row, builds in times.items():
            print(f"{name:10}{row:33}", *(f"{statistics.median(each):7.1f} s" for each in builds.values()), flush=True)


if __name__ == "__main__":
    main()
