"""Assigns unittest cases to the parts of tools/check, and prints the CPU time of each case for costs.py.

GYRE_PARTS lists the selected parts, separated by spaces. If it is not set, the cases of all parts run.
"""

from __future__ import annotations

import os
import sys
import unittest
from collections.abc import Callable
from typing import Any, TypeVar

Test = TypeVar("Test", bound=Callable[..., Any])


def is_selected(name: str) -> bool:
    return name in os.environ.get("GYRE_PARTS", name).split()


def part(name: str) -> Callable[[Test], Test]:
    """A decorator for a case, or a class of cases, that only this part runs."""
    def mark(test: Test) -> Test:
        setattr(test, "part", name)
        return unittest.skipUnless(is_selected(name), f"only in the part {name}")(test)
    return mark


def cpu_seconds() -> float:
    return sum(os.times()[:4])


class TimedCase(unittest.TestCase):
    def run(self, result: unittest.TestResult | None = None) -> unittest.TestResult | None:
        start = cpu_seconds()
        result = super().run(result)
        name = getattr(getattr(self, self._testMethodName), "part", getattr(self, "part", "-"))
        print(f"cpu: {cpu_seconds() - start:.2f} {name} {self.id().removeprefix('__main__.')}", file=sys.stderr)
        return result
