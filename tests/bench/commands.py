#!/usr/bin/env python3
"""The CPU time of the commands that users type, for several builds in turn. A figure is the median of all rounds.

The README's sample has all rows. The shop needs the programs that its README lists, and has no history to bisect. The
Go node and etcd are correct here, so they have only passing seeds. Each command has one job.
"""

from __future__ import annotations

import argparse
import os
import shutil
import statistics
import subprocess
import tempfile
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path

from known_bugs import ROOT, adapter, cpu_seconds

Rows = Iterator[tuple[str, float]]
PASSING = "--seeds 1-24 --doublecheck-ratio 0"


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


def failing_sweep(gyre: Path, folder: Path, env: dict[str, str] | None = None) -> Rows:
    return zip(("failing sweep, until its report", "failing sweep"), measure(gyre, folder, "sweep", 1, env))


def sample(gyre: Path, folder: Path) -> Rows:
    subprocess.run([ROOT / "docs/sample/create", folder], check=True)
    yield from failing_sweep(gyre, folder)
    yield "bisection", measure(gyre, folder, "bisect seeds/*.json --commits", 0)[1]
    subprocess.run(["git", "checkout", "-q", "v1", "--", "broadcast.py"], cwd=folder, check=True)
    yield "replay of the fix", measure(gyre, folder, "replay seeds", 0)[1]
    yield "24 passing seeds", measure(gyre, folder, f"sweep default {PASSING}", 0)[1]


def shop(gyre: Path, folder: Path) -> Rows:
    shutil.copytree(ROOT / "workloads/examples/shop", folder, dirs_exist_ok=True)
    yield from failing_sweep(gyre, folder, {"BUG": "lost-update"})
    yield "replay of the fix", measure(gyre, folder, "replay seeds", 0, {"BUG": "none"})[1]
    yield "24 passing seeds", measure(gyre, folder, f"sweep default {PASSING}", 0, {"BUG": "none"})[1]


def go_node(gyre: Path, folder: Path) -> Rows:
    node = ROOT / "build/tests/nodes/go-broadcast"
    yield "24 passing seeds", measure(gyre, folder, f"sweep -w broadcast --bin {node} --time-limit 5 {PASSING}", 0)[1]


def etcd(gyre: Path, folder: Path) -> Rows:
    yield "24 passing seeds", measure(gyre, folder, f"sweep {adapter('lin-kv', 'etcd.py')} --node-count 3 --time-limit 5 {PASSING}", 0)[1]


PROJECTS: dict[str, Callable[[Path, Path], Rows]] = {"sample": sample, "shop": shop, "go": go_node, "etcd": etcd}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", type=lambda text: Path(text).resolve(), nargs="+")
    parser.add_argument("--projects", nargs="+", choices=PROJECTS, default=list(PROJECTS))
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    for name in options.projects:
        times: dict[str, dict[Path, list[float]]] = defaultdict(lambda: defaultdict(list))
        for gyre in options.builds * options.rounds:
            # Nodes cannot see /tmp.
            with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:
                os.chmod(folder, 0o755)
                for row, seconds in PROJECTS[name](gyre, Path(folder)):
                    times[row][gyre].append(seconds)
        for row, builds in times.items():
            print(f"{name:8}{row:33}", *(f"{statistics.median(each):7.1f} s" for each in builds.values()), flush=True)


if __name__ == "__main__":
    main()
