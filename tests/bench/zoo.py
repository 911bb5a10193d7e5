#!/usr/bin/env python3
"""Checks that gyre detects the bug of every buggy node in a table, and raises no alarm for a correct node.

For a buggy node, it sweeps with the options of the node's group until a seed has the expected anomaly. Then it shrinks
and bisects that run. A correct node must be valid for all seeds. Exits with 0 if all rows are as expected, otherwise
with 4. docs/internals/demo-nodes.md has the notation of a table. Run it from the root.
"""

from __future__ import annotations

import argparse
import json
import math
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

# The ends of the confidence interval then differ by a factor of about four.
ENOUGH_FAILURES = 10
Outcome = dict[str, Any]  # a line of `gyre sweep --out`


class Unexpected(Exception):
    """A row is not as the table says, or gyre has no result for it."""


@dataclass
class Row:
    group: str
    options: list[str]
    command: list[str]
    anomalies: list[str] = field(default_factory=list)  # empty for a correct node
    depth: int = 0
    what: str = ""

    @property
    def name(self) -> str:
        return " ".join(Path(word).name for word in self.command if word != "--bug")

    @property
    def program(self) -> list[str]:
        """The last words of gyre's command line. A node runs in another directory, so its paths are absolute."""
        return ["--bin", self.command[0], "--", *(os.path.abspath(word) if "/" in word else word for word in self.command[1:])]

    def fails_in(self, outcome: Outcome) -> bool:
        if not self.anomalies:
            return outcome["valid"] is not True
        return outcome["valid"] is False and outcome["anomaly"] in self.anomalies


def rows_in(table: Path) -> Iterator[Row]:
    options: dict[str, list[str]] = {}
    for number, line in enumerate(table.read_text(encoding="utf-8").splitlines(), 1):
        kind, *fields = line.split("\t")
        if not line or line.startswith("#"):
            continue
        if kind == "options" and len(fields) == 2:
            options[fields[0]] = fields[1].split()
        elif kind == "right" and len(fields) == 2 and fields[0] in options:
            yield Row(fields[0], options[fields[0]], fields[1].split())
        elif kind == "bug" and len(fields) == 5 and fields[0] in options and fields[3].isdigit():
            yield Row(fields[0], options[fields[0]], fields[1].split(), fields[2].split("|"), int(fields[3]), fields[4])
        else:
            raise ValueError(f"{table}:{number}: expected `options GROUP OPTIONS`, and below it `right GROUP COMMAND` or "
                             "`bug GROUP COMMAND ANOMALY|ANOMALY DEPTH WHAT`, with tabs between the fields")


def used_seconds() -> float:
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def wilson_interval(failures: int, runs: int) -> tuple[float, float]:
    """The bounds of a seed's probability to fail, with 95% confidence."""
    z = 1.96
    middle, half = failures + z * z / 2, z * math.sqrt(failures * (runs - failures) / runs + z * z / 4)
    return max(0, middle - half) / (runs + z * z), (middle + half) / (runs + z * z)


@dataclass
class Zoo:
    args: argparse.Namespace
    store: str = ""  # of the current row
    correct_runs: int = 0
    needed_seeds: list[int] = field(default_factory=list)  # of each detected bug and round
    shrunk_sizes: list[int] = field(default_factory=list)
    causes: int = 0
    costs: list[list[float]] = field(default_factory=list)  # CPU seconds per failure, by bug and by --measure

    def gyre(self, command: str, *words: str, statuses: Sequence[int] = (0, 1, 2)) -> str:
        """Returns the last line of the output."""
        jobs = ["--jobs", self.args.jobs] if self.args.jobs else []
        place = [] if command == "save" else ["--store", self.store, "--json"]
        done = subprocess.run([self.args.gyre, command, *jobs, *place, *words], capture_output=True, text=True, check=False)
        if done.returncode not in statuses:
            raise Unexpected(f"NO RESULT: {done.stderr.strip() or f'gyre {command} exited with {done.returncode}'}")
        return done.stdout.splitlines()[-1]

    def sweep(self, row: Row, options: Sequence[str], seeds: range, failures: int) -> list[Outcome]:
        """The outcomes of the first seeds, until `failures` of them fail as the row says, or a bug's time is spent."""
        deadline = time.monotonic() + self.args.time_budget
        outcomes: list[Outcome] = []
        # A sweep also stops for other anomalies.
        while seeds and (missing := failures - sum(map(row.fails_in, outcomes))) > 0:
            budget = ["--time-budget", f"{deadline - time.monotonic():.3f}"] if row.anomalies else []
            with tempfile.NamedTemporaryFile() as out:
                self.gyre("sweep", *row.options, *options, "--seeds", f"{seeds[0]}-{seeds[-1]}", "--stop-after", str(missing),
                          "--doublecheck-ratio", "0", "--out", out.name, *budget, *row.program)
                finished = {each["seed"]: each for each in map(json.loads, Path(out.name).read_bytes().splitlines())}
            if seeds[0] not in finished:
                break
            while seeds and seeds[0] in finished:
                outcomes.append(finished[seeds[0]])
                seeds = seeds[1:]
            if row.anomalies and time.monotonic() + 0.1 > deadline:
                break
        return outcomes

    def check_correct(self, row: Row) -> str:
        outcomes = self.sweep(row, ["--fixed"], self.args.seeds, 1)
        if alarm := next(filter(row.fails_in, outcomes), None):
            raise Unexpected(f"FALSE ALARM at seed {alarm['seed']}")
        if len(outcomes) < len(self.args.seeds):
            raise Unexpected(f"NO RESULT: only {len(outcomes)} seeds finished")
        self.correct_runs += len(outcomes)
        return f"correct: no alarm in {len(outcomes)} seeds"

    def detect(self, row: Row) -> str:
        found, needed = [], []
        for number in range(self.args.rounds):
            first = self.args.seeds[0] + number * len(self.args.seeds)
            outcomes = self.sweep(row, ["--fixed"], range(first, first + len(self.args.seeds)), 1)
            failure = next(filter(row.fails_in, outcomes), None)
            if failure is None:
                raise Unexpected(f"NOT DETECTED in {len(outcomes)} seeds: {' or '.join(row.anomalies)}")
            found.append(failure["store"])
            needed.append(failure["seed"] - first + 1)
        self.needed_seeds += needed
        text = f"detected after {', '.join(map(str, needed))} seeds"
        return text if self.args.detect_only else f"{text}; {self.explain(row, found[0])}"

    def explain(self, row: Row, run: str) -> str:
        budget = ["--time-budget", str(self.args.time_budget)]
        shrunk = json.loads(self.gyre("shrink", run, "--no-timeline", *budget))
        before, after = shrunk["before"], shrunk["after"]
        self.shrunk_sizes.append(after["operations"] + after["faults"])
        cause = json.loads(self.gyre("bisect", shrunk["store"], *budget))
        self.causes += cause["passing_run"] is not None
        why = " ".join((cause["text"] or cause["decision"] or "only the operations that show the failure").split()).rstrip(".")
        if self.args.save:
            path = Path(self.args.save, re.sub("[ /]", "-", f"{row.group}-{row.name}.json"))
            path.unlink(missing_ok=True)
            story = f"{row.name}: {row.what}. Deciding item: {why}."
            self.gyre("save", shrunk["store"], str(path), "--nearby", "0", "--story", story, statuses=[0])
        return f"{after['operations']} ops + {after['faults']} faults of {before['operations']} + {before['faults']}; {why}"

    def measure(self, row: Row) -> str:
        text, costs, has_alarm = "", [], False
        for options in self.args.measure:
            before = used_seconds()
            outcomes = self.sweep(row, options.split(), self.args.seeds, ENOUGH_FAILURES)
            if not outcomes:
                raise Unexpected("NO RESULT: no seed finished")
            failed = [each["seed"] for each in outcomes if row.fails_in(each) and each["valid"] is False]
            cost = (used_seconds() - before) / max(len(failed), 1)
            low, high = wilson_interval(len(failed), len(outcomes))
            text += (f"\n  {options or '(defaults)':40} {len(failed)} of {len(outcomes)} seeds ({low:.1%} to {high:.1%}), "
                     + (f"{cost:.3g} CPU seconds each, first seed {failed[0]}" if failed else f"{cost:.3g} CPU seconds in all"))
            costs.append(cost if failed else 0)
            has_alarm |= bool(failed) and not row.anomalies
        if has_alarm:
            raise Unexpected(f"FALSE ALARMS{text}")
        self.costs.append(costs)
        return text

    def summary(self, bugs: Sequence[Row]) -> Iterator[str]:
        for i, options in enumerate(self.args.measure[1:], 1):
            if ratios := [costs[i] / costs[0] for costs in self.costs if costs[0] and costs[i]]:
                yield (f"{options or '(defaults)'} needs {statistics.geometric_mean(ratios):.2f} times the CPU time of "
                       f"{self.args.measure[0] or '(defaults)'} (geometric mean of {len(ratios)} bugs)")
        if needed := self.needed_seeds:
            yield (f"{len(bugs)} bugs, {sum(bug.depth >= 3 for bug in bugs)} of which need three or more events: "
                   f"{len(needed) // self.args.rounds} detected, median {statistics.median_low(needed)} and at worst {max(needed)} seeds")
        if sizes := self.shrunk_sizes:
            yield f"shrunk to a median of {statistics.median_low(sizes)} operations and faults, at worst {max(sizes)}"
            yield f"bisected to a cause or a needed item: {self.causes} of {len(sizes)}"
        if self.correct_runs:
            yield f"no false alarm in {self.correct_runs} runs of correct nodes"


def seed_range(text: str) -> range:
    first, last = map(int, text.split("-"))
    if last < first:
        raise ValueError(text)
    return range(first, last + 1)


def argument_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("table", type=Path, nargs="?", default=Path("tests/bench/zoo.tsv"))
    parser.add_argument("words", nargs="*", help="only the rows with one of these in their group or name")
    parser.add_argument("--gyre", default="build/gyre")
    parser.add_argument("--jobs", help="parallel simulations (default: one per core)")
    parser.add_argument("--seeds", type=seed_range, default="1-1000", metavar="A-B", help="default: 1-1000")
    parser.add_argument("--rounds", type=int, default=1, help="detect each bug in this many consecutive ranges of seeds")
    parser.add_argument("--time-budget", type=float, default=60, metavar="SECONDS", help="of each search (default: 60)")
    parser.add_argument("--detect-only", action="store_true", help="do not shrink or bisect")
    parser.add_argument("--save", metavar="DIR", help="save the shrunk runs as seed files")
    parser.add_argument("--measure", action="append", default=[], metavar="OPTIONS",
                        help="print how many seeds of a sweep with OPTIONS fail, and the CPU time per failure; "
                             "repeat it to compare: --measure= --measure=--fixed")
    return parser


def main() -> int:
    parser = argument_parser()
    args = parser.parse_intermixed_args()
    try:
        rows = [row for row in rows_in(args.table) if any(word in row.group or word in row.name for word in args.words or [""])]
    except (OSError, ValueError) as error:
        parser.error(str(error))
    if missing := [row for row in rows if not os.path.exists(row.command[0])]:
        print("Skipped, because their programs do not exist:", ", ".join(row.name for row in missing), file=sys.stderr)
    rows = [row for row in rows if row not in missing]
    if not rows:
        parser.error("no row matches")
    zoo, status = Zoo(args), 0
    for row in rows:
        start = time.monotonic()
        with tempfile.TemporaryDirectory(prefix="gyre-zoo-") as zoo.store:
            try:
                text = zoo.measure(row) if args.measure else zoo.detect(row) if row.anomalies else zoo.check_correct(row)
            except Unexpected as error:
                text, status = str(error), 4
        print(f"{f'{row.name} ({row.group})':42} {time.monotonic() - start:6.1f} s  {text}", flush=True)
    print("", *zoo.summary([row for row in rows if row.anomalies]), sep="\n")
    return status


if __name__ == "__main__":
    sys.exit(main())
