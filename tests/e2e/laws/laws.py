#!/usr/bin/env python3
"""Draws ordinary uses of gyre from seeds, and checks laws that hold for all of them (docs/internals/testing.md).

GYRE is the program under test (default: build/gyre). Exits with 1 after a violation, and with 77 if no case could run.
"""

from __future__ import annotations

import argparse
import collections
import functools
import multiprocessing
import os
import shutil
import sys
import tempfile
import traceback
from dataclasses import dataclass, field
from pathlib import Path

import environments
import law_book
import steps
from cases import DIMENSIONS, Case, Skipped, draw
from checkouts import Checkout, build_programs
from users import User

SKIPPED_STATUS = 77  # as meson expects


@dataclass
class Outcome:
    case: Case
    violations: dict[str, str] = field(default_factory=dict)
    exercised: set[str] = field(default_factory=set)
    history: list[environments.Done] = field(default_factory=list)
    skip_reason: str = ""
    cpu_s: float = 0

    @property
    def verdict(self) -> str:
        return "violated" if self.violations else "skipped" if self.skip_reason else "passed"


def set_up(case: Case, scratch: Path, programs: Path) -> User:
    for program in ("git", "/bin/busybox" if case.is_a("compose") else case.interpreter.needs):
        if not shutil.which(program, path=environments.PATH):
            raise Skipped(f"{program} is not installed")
    checkout = Checkout(case, environments.enter_place(case, scratch) / case["name"])
    checkout.create(programs)
    return User(checkout, environments.Shell(case, scratch, programs), scratch)


def run_case(programs: Path, case: Case) -> Outcome:
    """Needs a new process, because it changes the mount namespace."""
    outcome, scratch = Outcome(case), programs.with_name(f"case-{case.seed}")
    scratch.mkdir()
    try:
        user = set_up(case, scratch, programs)
        outcome = Outcome(case, user.violations, user.exercised, user.history)
        steps.take_all(user)
    except Skipped as reason:
        outcome.skip_reason = str(reason)
    except Exception:  # such as a field that gyre's JSON lacks; the other cases must still run
        last = "".join(f"$ {done.line}\n{done.output}" for done in outcome.history[-1:])
        outcome.violations["exception"] = f"exception:\n{traceback.format_exc()}{last}"
    shutil.rmtree(scratch, ignore_errors=True)
    outcome.cpu_s = sum(os.times()[:4])
    return outcome


def print_outcome(outcome: Outcome, verbose: bool) -> None:
    case = outcome.case
    print(f"seed {case.seed}: {outcome.verdict} ({case['kind']}, {case['interpreter']}, "
          f"{len(outcome.history)} commands, {outcome.cpu_s:.1f} CPU s)")
    if outcome.skip_reason:
        print(f"  SKIPPED: {outcome.skip_reason}")
    if outcome.violations or verbose:
        print(f"  case: {case}")
    if verbose:
        for done in outcome.history:
            print(f"$ {done.line}\n{done.output}[status {done.status}]")
    for report in outcome.violations.values():
        print(f"  seed {case.seed} violates {report}")
    sys.stdout.flush()


def print_summary(outcomes: list[Outcome]) -> None:
    print()
    for law in sorted({law for outcome in outcomes for law in outcome.violations}):
        print(f"{law}: seeds", *(outcome.case.seed for outcome in outcomes if law in outcome.violations))
    names = [*steps.STEPS, *(law.__name__ for law in law_book.LAWS)]
    unused = [name for name in names if not any(name in outcome.exercised for outcome in outcomes)]
    if unused:
        print("Steps and laws that no case completed:", ", ".join(unused))
    counts = collections.Counter(outcome.verdict for outcome in outcomes)
    print(f"{len(outcomes)} cases: {counts['passed']} passed, {counts['violated']} violated, {counts['skipped']} skipped; "
          f"{sum(outcome.cpu_s for outcome in outcomes) / len(outcomes):.1f} CPU s per case")


def check_coverage(cases: list[Case]) -> int:
    missing = [f"{name}={value}" for name, dimension in DIMENSIONS.items() for value in dimension.weights
               if not any(value in case.values[name] for case in cases)]
    for value in missing:
        print(f"No seed has {value}. Find one with --list.")
    print(f"{len(cases)} cases: {len(missing)} values are missing")
    return int(bool(missing))


def seed_list(text: str) -> list[int]:
    ranges = [part.split("-", 1) for part in text.split(",")]
    seeds = sorted({seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)})
    if not seeds:
        raise ValueError(text)
    return seeds


def pinned_value(text: str) -> tuple[str, list[str]]:
    name, _, values = text.partition("=")
    if name not in DIMENSIONS or not set(values.split(",")) <= set(DIMENSIONS[name].weights):
        raise argparse.ArgumentTypeError(f"cases.py does not list {text}")
    return name, values.split(",")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_list, required=True, metavar="A-B,C", help="the cases to run")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="parallel cases (1)")
    parser.add_argument("--set", type=pinned_value, action="append", default=[], metavar="DIMENSION=VALUE",
                        help="use this value in each case that allows it (repeatable)")
    parser.add_argument("--verbose", action="store_true", help="print every command with its output")
    parser.add_argument("--list", action="store_true", help="only print the cases")
    parser.add_argument("--check-coverage", action="store_true", help="only check that the seeds draw every value")
    options = parser.parse_args()
    cases = [draw(seed, dict(options.set)) for seed in options.seeds]
    if options.list:
        print(*(f"seed {case.seed}: {case}" for case in cases), sep="\n")
        return 0
    if options.check_coverage:
        return check_coverage(cases)
    gyre = Path(os.environ.get("GYRE", "build/gyre"))
    if not gyre.is_file():
        parser.error(f"{gyre} does not exist: build it, or set GYRE")

    outcomes = []
    with tempfile.TemporaryDirectory(prefix="gyre-laws-", dir=Path.home()) as directory:
        programs = Path(directory).resolve() / "programs"
        build_programs(programs, gyre)
        with multiprocessing.get_context("spawn").Pool(options.jobs, maxtasksperchild=1) as pool:
            for outcome in pool.imap(functools.partial(run_case, programs), cases):
                print_outcome(outcome, options.verbose)
                outcomes.append(outcome)
    print_summary(outcomes)
    verdicts = {outcome.verdict for outcome in outcomes}
    return 1 if "violated" in verdicts else 0 if "passed" in verdicts else SKIPPED_STATUS


if __name__ == "__main__":
    sys.exit(main())
