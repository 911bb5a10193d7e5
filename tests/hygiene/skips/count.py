#!/usr/bin/env python3
"""Counts the skipped test cases of a `meson test` run, by reason. Exits with 1 if listed.txt lacks a reason.

usage: count.py TESTLOG.json [OUTPUT...]

Each OUTPUT is a file with the output of another part of tools/check.
"""

from __future__ import annotations

import collections
import json
import re
import sys
from pathlib import Path

LISTED = Path(__file__).with_name("listed.txt")
# The case belongs to a part that was not selected: see tests/hygiene/tiers/tiers.py, and `wide` in tests/e2e/runs/runs.py.
# Or the part `newer` has run it.
SELECTION = re.compile(r"only in the part \S+|wide: with --all|passed on another system")
UNITTEST_SKIP = re.compile(r"""(?m)\bskipped (['"])(?:SKIPPED: )?(.*)\1$""")
UNITTEST_COUNT = re.compile(r"(?m)^(?:OK|FAILED) \(.*?skipped=(\d+)")
PRINTED_SKIP = re.compile(r"SKIPPED: (.*)")


def reasons_of(output: str, is_skipped: bool) -> list[str]:
    """One reason for each skipped case of a test program."""
    reasons = [match[2] for match in UNITTEST_SKIP.finditer(output)]
    unexplained = sum(map(int, UNITTEST_COUNT.findall(output))) - len(reasons)
    reasons += PRINTED_SKIP.findall(UNITTEST_SKIP.sub("", output))
    reasons += ["no reason given"] * max(unexplained, int(is_skipped and not reasons))
    return [reason for reason in reasons if not SELECTION.fullmatch(reason)]


def main(log: str, *outputs: str) -> int:
    tests: dict[str, list[str]] = collections.defaultdict(list)
    for line in Path(log).read_text(encoding="utf-8", errors="replace").split("\n")[:-1]:
        test = json.loads(line)
        for reason in reasons_of(f"{test.get('stdout') or ''}\n{test.get('stderr') or ''}", test["result"] == "SKIP"):
            tests[reason].append(test["name"].split()[-1])
    for output in map(Path, outputs):
        for reason in reasons_of(output.read_text(encoding="utf-8", errors="replace"), False):
            tests[reason].append(output.stem)
    listed = [line for line in LISTED.read_text(encoding="utf-8").splitlines() if line and not line.startswith("#")]
    unlisted = {reason for reason in tests if not any(re.search(pattern, reason) for pattern in listed)}
    print(f"{sum(map(len, tests.values()))} cases skipped")
    for reason, names in sorted(tests.items()):
        more = ", ..." if len(set(names)) > 1 else ""
        print(f"{len(names):5}  {reason} ({min(names)}{more}){'  [not listed]' if reason in unlisted else ''}")
    return int(bool(unlisted))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 1 else __doc__)
