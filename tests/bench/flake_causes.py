#!/usr/bin/env python3
"""Counts how often `gyre run` names the right cause of the flaky tests in planted_flakes. Needs go, node and cc.

Each test gets four searches with different seeds, and each search counts once:

  right        The answer is the planted cause and nothing else. A pause must be in the test's file, or called from it.
  wrong        A finished explanation names another cause, or an additional one.
  missing      The search found no failure, or did not finish an explanation.
  wrong class  A failure has a class other than the planted one. This count is independent of the other three.

The table goes to stdout. The answers that are not right go to stderr.
"""

from __future__ import annotations

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from zoo import used_seconds

SOURCES = Path(__file__).resolve().parent / "planted_flakes"
FIRST_SEEDS = (1, 101, 201, 301)
COLUMNS = ("right", "wrong", "missing", "wrong class", "CPU s")


@dataclass
class Flake:
    file: str
    cause: str  # "random-numbers", "pause", or a property of the machine.
    seeds: int = 30  # Per search. Rare failures get more seeds, so that most searches have a failure to explain.
    failure_class: str = "bug"

    @property
    def name(self) -> str:
        return self.file.rpartition("_test.")[0]


FLAKES = (
    Flake("map_order_test.go", "random-numbers"),
    Flake("ready_select_test.go", "random-numbers"),
    Flake("shared_random_test.py", "random-numbers"),
    Flake("retry_jitter_test.js", "random-numbers", seeds=20),
    Flake("lost_update_test.go", "pause", seeds=60),
    Flake("check_then_act_test.py", "pause", seeds=60),
    Flake("lost_wakeup_test.c", "pause"),
    Flake("short_sleep_test.py", "pause", seeds=60, failure_class="stall"),
    Flake("listing_order_test.py", "listing"),
    Flake("sampled_race_test.go", "pause", seeds=100),
)


def build(flake: Flake, scratch: Path) -> list[str]:
    """Copies and compiles the test. Returns the command that runs it."""
    ending = Path(shutil.copy(SOURCES / flake.file, scratch)).suffix
    if ending in (".py", ".js"):
        return ["python3" if ending == ".py" else "node", flake.file]
    compiler = ["go", "test", "-c"] if ending == ".go" else ["cc", "-g", "-pthread"]
    subprocess.run([*compiler, "-o", flake.name, flake.file], cwd=scratch, check=True)
    return [f"./{flake.name}"]


def verdict_of(flake: Flake, failure: dict[str, Any], scratch: Path) -> str:
    path = scratch / (failure["store"] or "") / "pauses.json"
    answer = json.loads(path.read_text()) if path.exists() else {"kind": "unfinished"}
    if answer["kind"] == "unfinished" or (answer["kind"] == "pauses" and not answer["is_smallest"]):
        return "missing"
    named = {use["property"] for use in answer["machine"]}
    if answer["kind"] not in ("pauses", "plain-order"):
        named.add(answer["kind"])
    for event in answer["events"]:
        # The property wake-up also adds events of this kind, with a length of zero.
        if event["kind"] == "late" and event["span_ns"] > 0:
            is_planted = answer["kind"] == "pauses" and Path(event["file"]).name == flake.file
            named.add("pause" if is_planted else "another pause")
    return "right" if named == {flake.cause} else "wrong"


def measure(gyre: str, flake: Flake, scratch: Path) -> Counter[str]:
    command = build(flake, scratch)
    counts: Counter[str] = Counter()
    before = used_seconds()
    for first in FIRST_SEEDS:
        seeds = f"{first}-{first + flake.seeds - 1}"
        search = subprocess.run([gyre, "run", "--jobs", "1", "--keep-going", "--json", "--seeds", seeds, "--time-budget", "20",
                                 "--", *command], cwd=scratch, stdout=subprocess.PIPE, text=True, check=False)
        if '"seeds_tried"' not in search.stdout:
            sys.exit(f"{flake.name} {seeds}: gyre exited with {search.returncode} and printed no result")
        failures = json.loads(search.stdout.splitlines()[-1])["failures"]
        verdicts = {verdict_of(flake, failure, scratch) for failure in failures}
        verdict = "wrong" if "wrong" in verdicts else "right" if verdicts == {"right"} else "missing"
        has_wrong_class = any(failure["class"] != flake.failure_class for failure in failures)
        counts.update({verdict: 1, "wrong class": int(has_wrong_class)})
        if verdict != "right" or has_wrong_class:
            answers = " ".join(f"[{failure['class']}] {failure['cause']}" for failure in failures)
            print(f"  {flake.name} {seeds}: {verdict}: {answers or 'no failure'}", file=sys.stderr)
    counts["CPU s"] = round(used_seconds() - before)
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("names", nargs="*", metavar="NAME", help="only these tests, such as map_order")
    options = parser.parse_args()
    if unknown := set(options.names) - {flake.name for flake in FLAKES}:
        parser.error(f"unknown tests: {', '.join(sorted(unknown))}")
    row = "{:16}{:16}" + "{:>13}" * len(COLUMNS)
    print(row.format("test", "cause", *COLUMNS), flush=True)
    total: Counter[str] = Counter()
    for flake in (flake for flake in FLAKES if not options.names or flake.name in options.names):
        with tempfile.TemporaryDirectory(dir="/var/tmp") as scratch:  # Programs under gyre cannot see /tmp.
            counts = measure(str(options.gyre.resolve()), flake, Path(scratch))
        total.update(counts)
        print(row.format(flake.name, flake.cause, *(counts[column] for column in COLUMNS)), flush=True)
    print(row.format("total", "", *(total[column] for column in COLUMNS)))


if __name__ == "__main__":
    main()
