#!/usr/bin/env python3
"""Prints the CPU time of each part of tools/check, and the most expensive cases.

usage: costs.py TESTLOG.json STEPS [COUNT]

STEPS has a line `NAME USER SYSTEM` for each step of tools/check outside meson's tests. COUNT cases are listed (10).
"""

from __future__ import annotations

import collections
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

CASE = re.compile(r"(?m)^cpu: ([\d.]+) (\S+) (.+)$")
TOTAL = re.compile(r"(?m)^cpu total: ([\d.]+) ([\d.]+)$")
# Suites that group tests by their kind. Each other suite is named after a part.
KINDS = {"gyre", "guests", "runs"}
DEFAULT = "default"


class Cost(NamedTuple):
    seconds: float
    part: str
    name: str


def costs_of(label: str, output: str) -> Iterator[Cost]:
    """The timed cases of a test, and then the rest of its CPU time. `label` is meson's: `gyre:runs+long / name`."""
    suites, _, name = label.rpartition(" / ")
    part = next((suite for suite in re.split(r"[:+]", suites) if suite and suite not in KINDS), DEFAULT)
    cases = [Cost(float(seconds), part if own == "-" else own, f"{name} {case}") for seconds, own, case in CASE.findall(output)]
    yield from cases
    total = sum(float(user) + float(system) for user, system in TOTAL.findall(output))
    yield Cost(max(0, total - sum(case.seconds for case in cases)), part, f"{name} (outside its cases)" if cases else name)


def main(log: str, steps: str, count: str = "10") -> None:
    tests = map(json.loads, Path(log).read_text(encoding="utf-8", errors="replace").split("\n")[:-1])
    cases = [cost for test in tests for cost in costs_of(test["name"], f"{test.get('stdout') or ''}\n{test.get('stderr') or ''}")]
    parts: dict[str, float] = collections.defaultdict(float)
    for case in cases:
        parts[case.part] += case.seconds
    for name, user, system in map(str.split, Path(steps).read_text(encoding="utf-8").splitlines()):
        parts[name] += float(user) + float(system)
    print("CPU seconds of each part:")
    for name, seconds in sorted(parts.items(), key=lambda item: -item[1]) + [("total", sum(parts.values()))]:
        if seconds >= 0.5:
            print(f"{seconds:7.0f}  {name}")
    print("CPU seconds of the most expensive cases:")
    for case in sorted(cases, reverse=True)[:int(count)]:
        print(f"{case.seconds:7.1f}  {case.name} [{case.part}]")


if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    main(*sys.argv[1:])
