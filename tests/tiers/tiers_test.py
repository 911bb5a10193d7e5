#!/usr/bin/env python3
"""A case runs in its part only, and its CPU time is charged to that part."""

import os
import subprocess
import sys
import unittest
from pathlib import Path

from costs import Cost, costs_of

HERE = Path(__file__).resolve().parent
SUITE = """import tiers, unittest
class Shop(tiers.TimedCase):
    def test_short(self): print("short")
    @tiers.part("long")
    def test_slow(self): print("slow")
unittest.main()
"""


class Tiers(unittest.TestCase):
    def run_suite(self, **variables):
        env = {name: value for name, value in os.environ.items() if name != "GYRE_PARTS"} | variables
        return subprocess.run([HERE / "measure", sys.executable, "-Bc", SUITE, "-v"], cwd=HERE, env=env, capture_output=True,
                              text=True, check=True)

    def test_selection(self):
        self.assertEqual(self.run_suite().stdout.split(), ["short", "slow"])
        self.assertEqual(self.run_suite(GYRE_PARTS="").stdout.split(), ["short"])
        self.assertEqual(self.run_suite(GYRE_PARTS="lint long").stdout.split(), ["short", "slow"])

    def test_output_is_read(self):
        costs = list(costs_of("gyre:runs / shop", self.run_suite().stderr))
        self.assertEqual([cost[1:] for cost in costs], [("default", "shop Shop.test_short"), ("long", "shop Shop.test_slow"),
                                                        ("default", "shop (outside its cases)")])

    def test_the_rest_belongs_to_the_suite(self):
        self.assertEqual(list(costs_of("gyre:runs+page / web", "cpu: 1.5 - A.b\ncpu total: 3.0 1.0\n")),
                         [Cost(1.5, "page", "web A.b"), Cost(2.5, "page", "web (outside its cases)")])
        self.assertEqual(list(costs_of("net", "cpu total: 3.0 1.0\n")), [Cost(4, "default", "net")])

    def test_exit_status_is_kept(self):
        self.assertEqual(subprocess.run([HERE / "measure", "sh", "-c", "exit 77"], capture_output=True, check=False).returncode, 77)


if __name__ == "__main__":
    unittest.main()
