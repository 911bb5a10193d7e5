#!/usr/bin/python3
"""Compares gyre's verdicts on five databases with the promises of their manuals (docs/results.md).

A cell is DATABASE/SETTING/FAULT/KIND, such as mariadb/safe/power/service. If the manual promises to keep all acknowledged
writes, every seed must be valid. Otherwise some seed must lose a write. An unknown verdict is always wrong, and so is
another anomaly, unless the promise allows corruption. The exit status is 1 if a cell is wrong.

The control is --native, which kills the servers without gyre. Run both as an ordinary user. databases.py names the packages.
"""

from __future__ import annotations

import argparse
import contextlib
import fnmatch
import itertools
import json
import os
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from databases import DATABASES, Promise, Setting
from writes import DRIVERS, Client

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parents[2] / path) for path in ("tests/programs/clusters", "tools/containers")]
from images import SHELL, users
from make_image import File, Image, Layer, save
from packages import bytecode, debian

FAULTS = {"kill": "kill", "power": "power-off"}
KINDS = ("service", "files", "container")
PORT = 7000
RATE = 50  # writes per second
CRASH_AT = 2.5  # seconds after the first write
# An ordinary user's PATH has neither PostgreSQL nor mariadbd.
PATH = ":".join([*map(str, sorted(Path("/usr/lib/postgresql").glob("*/bin"), reverse=True)), "/usr/sbin", "/usr/bin"])
SKIPPED = 77  # the exit status that Meson expects


class Cell(NamedTuple):
    database: str
    safety: str
    fault: str
    kind: str

    @property
    def setting(self) -> Setting:
        return DATABASES[self.database].safe if self.safety == "safe" else DATABASES[self.database].unsafe

    @property
    def promise(self) -> Promise:
        return self.setting.kill if self.fault == "kill" else self.setting.power

    def server(self, address: str, port: int) -> str:
        return f"{DATABASES[self.database].server.format(address=address, port=port)} {self.setting.option}"


def is_as_promised(promise: Promise, outcomes: list[str]) -> bool:
    """An outcome is valid, unknown, error, or the name of an anomaly."""
    if promise is Promise.KEEPS:
        return set(outcomes) == {"valid"}
    others = set(outcomes) - {"valid", "lost"}
    return "lost" in outcomes and not (others & {"unknown", "error"} if promise is Promise.CORRUPTS else others)


def is_installed(package: str) -> bool:
    query = ["dpkg-query", "--show", "--showformat=${db:Status-Status}", package]
    return bool(shutil.which(query[0])) and subprocess.run(query, capture_output=True, text=True, check=False).stdout == "installed"


@contextlib.contextmanager
def image_of(gyre: str, database: str, scratch: Path) -> Iterator[None]:
    """Adds an image of that name to the image store, built from this machine's packages."""
    packages = debian(*DATABASES[database].packages, *SHELL, without=("libllvm14", "libllvm19", "locales", "perl", "systemd"))
    own = Layer({"/srv": File(mode=0o777, directory=True), "/srv/sqlite_server.py": (HERE / "sqlite_server.py").read_bytes()})
    archive = scratch / "image.tar"
    save(str(archive), Image(database, [packages, bytecode(packages), users("app"), own],
                             {"Env": [f"PATH={PATH}"], "User": "app", "WorkingDir": "/srv"}))
    subprocess.run([gyre, "images", "add", archive], check=True, capture_output=True)
    archive.unlink()
    try:
        yield
    finally:  # Only gyre can remove the files of subordinate ids.
        subprocess.run([gyre, "images", "remove", database], check=True, capture_output=True)


def system_options(cell: Cell, project: Path) -> list[str]:
    setup, server = DATABASES[cell.database].setup, cell.server("0.0.0.0", PORT)
    if cell.kind != "container":
        files = ["--files", "."] if cell.kind == "files" else []
        return ["--setup", f"db={setup}", "--service", f"db={server}", "--serve-as", "user", "--env", f"PATH={PATH}", *files]
    command = f"[ -d data ] || {{ {setup} && sync; }} && exec {server}"
    service = {"image": cell.database, "command": ["sh", "-c", command], "volumes": ["data:/srv"]}
    (project / "compose.yaml").write_text(json.dumps({"name": "durability", "services": {"db": service}, "volumes": {"data": {}}}))
    return ["--compose", "compose.yaml"]


def simulated_outcomes(gyre: str, cell: Cell, seeds: range, project: Path) -> list[str]:
    fault = {"at": f"{CRASH_AT}s", "f": FAULTS[cell.fault], "nodes": ["db"], "for": "200ms"}
    (project / "faults.jsonl").write_text(json.dumps(fault) + "\n")
    out = project.with_suffix(".jsonl")
    out.write_text("")
    sweep = subprocess.run(
        [gyre, "sweep", "-w", f"./writes.py {cell.database} {PORT}", *system_options(cell, project), "--faults", "faults.jsonl",
         "--rate", str(RATE), "--time-limit", str(CRASH_AT + 1), "--seeds", f"{seeds[0]}-{seeds[-1]}", "--fixed", "--jobs", "1",
         "--doublecheck-ratio", "0", "--out", out], cwd=project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    project.with_suffix(".log").write_text(sweep.stdout)
    runs = [json.loads(line) for line in out.read_text().splitlines()]
    outcomes = [{True: "valid", False: run.get("anomaly", "error"), "unknown": "unknown"}.get(run["valid"], "error") for run in runs]
    return outcomes + ["error"] * (len(seeds) - len(runs))


def process_tree(pid: int) -> list[int]:
    """Stops the process and its descendants, and returns their ids. PostgreSQL's children leave their process group."""
    children: list[str] = []
    with contextlib.suppress(ProcessLookupError, FileNotFoundError):
        os.kill(pid, signal.SIGSTOP)
        children = [child for file in Path(f"/proc/{pid}/task").glob("*/children") for child in file.read_text().split()]
    return [pid, *(each for child in children for each in process_tree(int(child)))]


@contextlib.contextmanager
def native_server(cell: Cell, project: Path) -> Iterator[Client]:
    """Starts the server, and kills all of its processes at the end."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    with project.with_suffix(".log").open("a") as log, \
            subprocess.Popen(f"exec {cell.server('127.0.0.1', port)}", shell=True, cwd=project, stdout=log, stderr=log) as server:
        try:
            deadline = time.monotonic() + 60
            while True:
                try:
                    client = DRIVERS[cell.database]("127.0.0.1", port)
                    client.read()
                    break
                except Exception:  # Each library has its own exceptions.
                    if server.poll() is not None or time.monotonic() > deadline:
                        raise
                    time.sleep(0.1)
            yield client
        finally:
            for pid in process_tree(server.pid) if server.poll() is None else []:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)


def native_losses(cell: Cell, seed: int, project: Path) -> tuple[int, int]:
    """Kills the server during the writes. Returns the numbers of lost and of acknowledged writes."""
    shutil.rmtree(project / "data", ignore_errors=True)
    subprocess.run(DATABASES[cell.database].setup, shell=True, cwd=project, check=True, capture_output=True)
    acknowledged: set[int] = set()

    def write(client: Client) -> None:
        gaps = random.Random(seed)
        with contextlib.suppress(Exception):  # The kill ends the loop.
            for number in itertools.count():
                client.add(number)
                acknowledged.add(number)
                time.sleep(gaps.uniform(0, 2 / RATE))

    with native_server(cell, project) as client:
        writer = threading.Thread(target=write, args=[client])
        writer.start()
        time.sleep(CRASH_AT)
    writer.join()
    with native_server(cell, project) as client:
        return len(acknowledged - set(client.read())), len(acknowledged)


def cpu_seconds() -> float:
    return sum(os.times()[:4])


def check_cell(gyre: str | None, cell: Cell, seeds: range, scratch: Path) -> bool:
    """Prints one row of a Markdown table."""
    project = scratch / "-".join(cell)
    shutil.copytree(HERE, project, ignore=shutil.ignore_patterns("__pycache__"))
    start, counts = cpu_seconds(), ""
    if gyre:
        outcomes = simulated_outcomes(gyre, cell, seeds, project)
    else:
        lost, acknowledged = zip(*(native_losses(cell, seed, project) for seed in seeds))
        outcomes = ["lost" if count else "valid" if total else "unknown" for count, total in zip(lost, acknowledged)]
        counts = f" ({sum(lost)} of {sum(acknowledged)} writes lost)"
    is_right = is_as_promised(cell.promise, outcomes)
    summary = ", ".join(f"{count} {outcome}" for outcome, count in sorted(Counter(outcomes).items()))
    print(f"| {'/'.join(cell)} | {cell.promise.value} | {summary}{counts} | {'yes' if is_right else 'NO'} | {cpu_seconds() - start:.1f} |", flush=True)
    if not is_right:
        print(project.with_suffix(".log").read_text(errors="replace")[-3000:], file=sys.stderr)
    return is_right


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    program = parser.add_mutually_exclusive_group()
    program.add_argument("--gyre", default="build/gyre", help="the program to test (default: build/gyre)")
    program.add_argument("--native", action="store_true", help="check the cells of kills without gyre")
    parser.add_argument("patterns", nargs="*", default=["*"], help="cells, such as 'redis/*' (default: all)")
    parser.add_argument("--first-seed", type=int, default=1, help="(default: 1)")
    parser.add_argument("--count", type=int, default=5, help="seeds of each cell (default: 5)")
    parser.add_argument("--directory", help="a new directory that keeps logs and failed runs (default: a temporary directory)")
    args = parser.parse_args()
    gyre = None if args.native else os.path.abspath(args.gyre)
    table = itertools.product(DATABASES, ("safe", "unsafe"), *((["kill"], ["native"]) if args.native else (FAULTS, KINDS)))
    cells = [Cell(*words) for words in table if any(fnmatch.fnmatch("/".join(words), pattern) for pattern in args.patterns)]
    if not cells or args.count < 1:
        parser.error("there is nothing to run: no cell matches, or --count is below 1")
    seeds = range(args.first_seed, args.first_seed + args.count)
    results: list[bool] = []
    print("| cell | promise | seeds | as promised | CPU seconds |\n|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as temporary:
        scratch = Path(args.directory or temporary).resolve()
        os.environ.update(PATH=PATH, GYRE_IMAGES=f"{temporary}/images")
        for name, database in DATABASES.items():
            selected = [cell for cell in cells if cell.database == name]
            if missing := [package for package in (*database.packages, database.client) if selected and not is_installed(package)]:
                print(f"SKIPPED: {name} is not installed: tools/install-packages --no-services {' '.join(missing)}")
                continue
            with contextlib.ExitStack() as stack:
                if gyre and any(cell.kind == "container" for cell in selected):
                    stack.enter_context(image_of(gyre, name, Path(temporary)))
                results += [check_cell(gyre, cell, seeds, scratch) for cell in selected]
    print(f"\n{sum(results)} of {len(results)} cells are as promised, in {cpu_seconds():.0f} CPU seconds.")
    return int(not all(results)) if results else SKIPPED


if __name__ == "__main__":
    sys.exit(main())
