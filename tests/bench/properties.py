#!/usr/bin/env python3
"""Sweeps each bug of the durable Raft with and without the properties of raft/rules.py (docs/results.md).

Prints the seeds until the first failure. The row "none" is the correct node, and also has the CPU time of both sweeps.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

from known_bugs import ROOT, cpu_seconds

OPTIONS = "-w lin-kv --node-count 3 --time-limit 10 --nemesis kill,partition --stop-after 1 --doublecheck-ratio 0"


def first_failure(gyre: str, bug: str, first: int, last: int, more: list[str]) -> tuple[int | None, str]:
    """The seed, or None if all pass, and the failure's text."""
    with tempfile.TemporaryDirectory() as scratch:
        subprocess.run([gyre, "sweep", *OPTIONS.split(), "--seeds", f"{first}-{last}", "--out", "out.jsonl", *more,
                        "--bin", str(Path(gyre).parent / "tests/programs/nodes/cpp-durable-raft"), "--", *(["--bug", bug] if bug != "none" else [])],
                       cwd=scratch, capture_output=True, check=False)
        runs = [json.loads(line) for line in Path(scratch, "out.jsonl").read_text().splitlines()]
    failed = min((run for run in runs if run["valid"] is False), key=lambda run: int(run["seed"]), default=None)
    assert failed or len(runs) == last - first + 1, "the sweep ended early"
    for run in runs:
        if run["valid"] == "unknown":  # A short run may have too few successes.
            print(f"{bug:22} seed {run['seed']} is unknown: {run['text'][:90]}")
    return (failed["seed"], failed["text"]) if failed else (None, "")


def run_trial(gyre: str, bug: str, first: int, last: int) -> str:
    start = cpu_seconds()
    found, text = first_failure(gyre, bug, first, last, ["--properties", str(ROOT / "tests/bench/raft/rules.py")])
    middle = cpu_seconds()
    # Properties do not change a run, so clients saw nothing wrong in the seeds that passed with them.
    start_of_plain = first if bug == "none" else found
    plain = first_failure(gyre, bug, start_of_plain, last, [])[0] if start_of_plain else None
    counts = [f"{seed - first + 1 if seed else '-':>4}" for seed in (plain, found)]
    costs = f"{cpu_seconds() - middle:.1f} and {middle - start:.1f} CPU s" if bug == "none" else ""
    return f"{bug:22} {first:5}  clients {counts[0]}  properties {counts[1]}  {costs}{text[:90]}"


def main() -> None:
    bugs = re.findall(r"(?m)^// ([a-z]+(?:-[a-z]+)+): ", (ROOT / "tests/programs/nodes/cpp/durable-raft.cc").read_text())
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre", type=lambda path: os.path.abspath(str(path)))
    parser.add_argument("bugs", nargs="*", default=bugs, help="names of bugs, or none (default: all bugs)")
    parser.add_argument("--first-seeds", default="1001", help="one for each trial (default: 1001)")
    parser.add_argument("--count", type=int, default=100, help="seeds of each trial (default: 100)")
    args = parser.parse_intermixed_args()
    for bug in args.bugs:
        for first in map(int, args.first_seeds.split(",")):
            print(run_trial(args.gyre, bug, first, first + args.count - 1), flush=True)


if __name__ == "__main__":
    main()
