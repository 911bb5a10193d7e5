"""Assigns unittest cases to the parts of tools/check, and prints the CPU time of each case for costs.py.

GYRE_PARTS lists the selected parts, separated by spaces. If it is not set, the cases of all parts run.
GYRE_PASSED may name a file from remaining.py. The cases in that file have passed on another system, and are skipped.
"""

from __future__ import annotations

import os
import sys
import unittest
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, TypeVar

Row = TypeVar("Row")
Test = TypeVar("Test", bound=Callable[..., Any])
PASSED = set(Path(os.environ.get("GYRE_PASSED") or os.devnull).read_text(encoding="utf-8").splitlines())


def is_selected(name: str) -> bool:
    return name in os.environ.get("GYRE_PARTS", name).split()


def part(name: str) -> Callable[[Test], Test]:
    """A decorator for a case, or a class of cases, that only this part runs."""
    def mark(test: Test) -> Test:
        setattr(test, "part", name)
        return unittest.skipUnless(is_selected(name), f"only in the part {name}")(test)
    return mark


def sample(rows: Iterable[Row], step: int) -> list[Row]:
    """One of each `step` rows of an expensive table, from the first on. The part `slow` gets all rows."""
    return list(rows)[::1 if is_selected("slow") else step]


def cpu_seconds() -> float:
    return sum(os.times()[:4])


def count_not_passed(result: unittest.TestResult | None) -> int:
    """Counts subtests too."""
    return 0 if result is None else len(result.errors) + len(result.failures) + len(result.skipped)


class TimedCase(unittest.TestCase):
    def run(self, result: unittest.TestResult | None = None) -> unittest.TestResult | None:
        method, case = getattr(self, self._testMethodName), self.id().removeprefix("__main__.")
        # The arguments are part of the key, because an option such as --all makes a case do more.
        arguments: list[str] = getattr(sys, "orig_argv", sys.argv)[1:]
        key = " ".join([*(os.path.basename(word) for word in arguments), case])
        if key in PASSED:
            setattr(self, self._testMethodName, unittest.skip("passed on another system")(method))
        start, before = cpu_seconds(), count_not_passed(result)
        result = super().run(result)
        print(f"cpu: {cpu_seconds() - start:.2f} {getattr(method, 'part', getattr(self, 'part', '-'))} {case}", file=sys.stderr)
        if count_not_passed(result) == before:
            print(f"passed: {key}", file=sys.stderr)
        return result
