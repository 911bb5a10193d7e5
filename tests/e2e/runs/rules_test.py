#!/usr/bin/env python3
"""A commit that changes what a seed does must raise kRules. After raising it, run this test with --write."""

import json
import os
import re
import sys
import unittest
from pathlib import Path

import runs

PINNED = Path(__file__).with_name("rules.json")
RULES = int(re.search(r"kRules = (\d+)", (Path(__file__).resolve().parents[3] / "sim/rules.cc").read_text())[1])
WRITE = "--write" in sys.argv
# The node never reads the clock, so the digests are the same with every compiler and C library.
COMMON = ("--node-count", 3, "--rate", 20, "--time-limit", 10, "--latency", 10, "--latency-dist", "exponential",
          "--seed", 1)
RUNS = {
    "no faults": (),
    "network": ("--nemesis", "partition,lag", "--nemesis-interval", 1, "--p-loss", 0.05),
    "processes": ("--nemesis", "kill,pause,clock", "--nemesis-interval", 1),
    "episodes": ("--nemesis", "kill,partition", "--nemesis-schedule", "episodes"),
}


class Rules(runs.RunsTestCase):
    def test_digests_change_only_with_the_rules(self):
        digests = {name: self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), *COMMON, *options).digest()
                   for name, options in RUNS.items()}
        pinned = json.loads(PINNED.read_text())
        if WRITE and pinned["rules"] < RULES:
            pinned = {"rules": RULES, "digests": digests}
            PINNED.write_text(json.dumps(pinned, indent=2) + os.linesep)
        self.assertEqual(pinned["rules"], RULES, "kRules was raised: run tests/e2e/runs/rules_test.py --write")
        self.assertEqual(digests, pinned["digests"], "these runs changed: raise kRules in sim/rules.cc")


if __name__ == "__main__":
    unittest.main(argv=[word for word in sys.argv if word != "--write"])
