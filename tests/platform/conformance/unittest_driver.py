"""Runs tests of a module of CPython's test suite, and prints a line when each test starts and ends.

usage: unittest_driver.py MODULE [TEST...]      Without tests, lists them.
"""
import importlib
import os
import sys
import unittest
from typing import Iterator


def cases_of(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from cases_of(test)
        else:
            yield test


def name_of(test: unittest.TestCase) -> str:
    return f"{type(test).__name__}.{test.id().rsplit('.', 1)[-1]}"


class Reporter(unittest.TestResult):
    def __init__(self) -> None:
        super().__init__()
        self.output = os.dup(1)  # some tests redirect stdout

    def startTest(self, test: unittest.TestCase) -> None:
        for outcomes in (self.errors, self.failures, self.skipped):
            outcomes.clear()
        os.write(self.output, f"@@ started {name_of(test)}\n".encode())

    def stopTest(self, test: unittest.TestCase) -> None:
        problems = self.errors + self.failures
        state = "fail" if problems else "skip" if self.skipped else "pass"
        details = "".join(f"{text}\n" for _, text in problems + self.skipped)
        os.write(self.output, f"{details}@@ {state} {name_of(test)}\n".encode(errors="replace"))


def main() -> None:
    # As `python3 -m test` without -u: no test uses the Internet or very large files.
    setattr(importlib.import_module("test.support"), "use_resources", [])
    cases = list(cases_of(unittest.defaultTestLoader.loadTestsFromName(sys.argv[1])))
    wanted = set(sys.argv[2:])
    del sys.argv[1:]
    if wanted:
        unittest.TestSuite(case for case in cases if name_of(case) in wanted).run(Reporter())
    else:
        print("\n".join(sorted(set(map(name_of, cases)))))


if __name__ == "__main__":
    main()
