#!/usr/bin/env python3
"""Counts the races that `gyre run` and a native loop find with the same CPU time (docs/results.md).

Each file of FOLDER is a program that sometimes fails: an executable, or a source file as in tests/programs/flaky.
"""

from __future__ import annotations

import argparse
import os
import re
import select
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "programs/flaky"))
import table  # type: ignore[import]

SEEDS_PER_TRIAL = 10_000
# A native loop of a test that sleeps would take hours to use its CPU time.
WALL_SECONDS_PER_CPU_SECOND = 5


def search(gyre: str, command: list[str], budget: float, trial: int) -> float | None:
    """Returns the CPU seconds until the first failing seed, or None if they exceed `budget`."""
    seeds = f"{trial * SEEDS_PER_TRIAL + 1}-{(trial + 1) * SEEDS_PER_TRIAL}"
    words = [gyre, "run", *table.DATE, "--jobs", "1", "--time-budget", "3600", "--seeds", seeds, "--", *command]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as run:
        assert run.stdout is not None
        while not select.select([run.stdout], [], [], 0.05)[0] and table.processor_seconds(run.pid) <= budget:
            pass
        seconds = table.processor_seconds(run.pid)
        fails = seconds <= budget and re.match(r"Seed \d+ fails", run.stdout.readline())
        run.terminate()
        run.stdout.read()
    return seconds if fails else None


def native_loop(command: list[str], budget: float) -> float | None:
    """The same without gyre. A run that hangs counts as a failure."""
    seconds, end = 0.0, time.monotonic() + budget * WALL_SECONDS_PER_CPU_SECOND
    while seconds <= budget and time.monotonic() < end:
        run = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
        exited = os.pidfd_open(run.pid)
        select.select([exited], [], [], table.NATIVE_LIMIT_S)
        os.close(exited)
        os.killpg(run.pid, signal.SIGKILL)
        _, run.returncode, usage = os.wait4(run.pid, 0)
        seconds += usage.ru_utime + usage.ru_stime
        if run.returncode != 0:
            return min(seconds, budget)
    return None


def command_for(file: Path) -> list[str] | None:
    if file.suffix in table.LANGUAGES:
        return None if file.samefile(table.__file__) else table.command_for(file)
    return [shutil.copy(file, ".")] if file.is_file() and os.access(file, os.X_OK) else None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("testers", nargs="+", metavar="GYRE", help="a build of gyre, or the word native")
    parser.add_argument("--budget", type=float, default=2, help="CPU seconds for each trial (default: 2)")
    parser.add_argument("--trials", type=int, default=3, help="searches for each program (default: 3)")
    parser.add_argument("--half", choices=("tuning", "held-out"), help="every second program, in name order")
    args = parser.parse_args()
    files = sorted(file.resolve() for file in args.folder.iterdir() if file.is_file())
    files = files[args.half == "held-out"::2] if args.half else files
    testers = [name if name == "native" else os.path.abspath(name) for name in args.testers]
    results: list[list[float | None]] = [[] for _ in testers]
    for file in files:
        with tempfile.TemporaryDirectory() as scratch:
            os.chdir(scratch)
            command = command_for(file)
            if command is None:
                continue
            rows = [[native_loop(command, args.budget) if tester == "native" else search(tester, command, args.budget, trial)
                     for trial in range(args.trials)] for tester in testers]
        cells = (" ".join("    -" if seconds is None else f"{seconds:5.2f}" for seconds in row) for row in rows)
        print(f"{file.name:28}", " | ".join(cells), flush=True)
        for result, row in zip(results, rows):
            result += row
    for name, result in zip(args.testers, results):
        used = sum(args.budget if seconds is None else seconds for seconds in result)
        print(f"{name}: {sum(seconds is not None for seconds in result)} of {len(result)} trials fail, in {used:.1f} CPU seconds")


if __name__ == "__main__":
    main()
