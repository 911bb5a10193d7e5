#!/usr/bin/env python3
"""Selects the tests that still have to run after a run of tools/check on another system.

usage: meson test --list | remaining.py TESTLOG.json PASSED

Prints each listed test, unless it passed in TESTLOG.json without leaving out a case. Writes the cases that passed there
to the file PASSED, for GYRE_PASSED (see tiers.py).
"""

from __future__ import annotations

import json
import re
import sys
from pathlib import Path

PASSED_CASE = re.compile(r"(?m)^passed: (.+)$")
UNITTEST_SKIPS = re.compile(r"(?m)^OK \(.*skipped=")
UNITTEST_REASON = re.compile(r"""(?m)\bskipped ['"].*$""")


def main(log: str, passed: str) -> None:
    complete, cases = set(), []
    for test in map(json.loads, Path(log).read_text(encoding="utf-8", errors="replace").split("\n")[:-1]):
        output = f"{test.get('stdout') or ''}\n{test.get('stderr') or ''}"
        # A printed skip does not name its case, so the whole test runs again.
        if test["result"] != "OK" or "SKIPPED: " in UNITTEST_REASON.sub("", output):
            continue
        cases += PASSED_CASE.findall(output)
        if not UNITTEST_SKIPS.search(output):
            complete.add(test["name"].split()[-1])
    Path(passed).write_text("".join(f"{case}\n" for case in cases), encoding="utf-8")
    for label in sys.stdin:
        if (name := label.split()[-1]) not in complete:
            print(name)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
