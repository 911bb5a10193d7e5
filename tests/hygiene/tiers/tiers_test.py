#!/usr/bin/env python3
"""A case runs in its part only, and its CPU time is charged to that part."""

import json
import os
import subprocess
import sys
import tempfile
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
# Only the system "full" has the program that a subtest needs.
NEEDY_SUITE = """import os, tiers, unittest
class Shop(tiers.TimedCase):
    def test_short(self): print("short")
    @tiers.part("long")
    def test_slow(self): print("slow")
    def test_needy(self):
        with self.subTest():
            if os.environ["SYSTEM"] != "full": self.skipTest("SKIPPED: go is not installed")
            print("needy")
unittest.main()
"""


class Tiers(unittest.TestCase):
    def run_suite(self, words=("-Bc", SUITE, "-v"), **variables):
        env = {name: value for name, value in os.environ.items() if name not in ("GYRE_PARTS", "GYRE_PASSED")} | variables
        return subprocess.run([HERE / "measure", sys.executable, *words], cwd=HERE, env=env, capture_output=True, text=True,
                              check=True)

    def remaining(self, earlier, listed):
        """`earlier` has the result and the output of each test. Returns the names to run, and the file of passed cases."""
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "log").write_text("".join(json.dumps({"name": f"gyre:runs / {name}", "result": result, "stderr": output}) + "\n"
                                               for name, (result, output) in earlier.items()))
        done = subprocess.run([sys.executable, HERE / "remaining.py", directory / "log", directory / "passed"], text=True, check=True,
                              input="".join(f"gyre:runs / {name}\n" for name in listed), capture_output=True)
        return done.stdout.split(), str(directory / "passed")

    def test_only_a_whole_pass_is_not_repeated(self):
        earlier = {"whole": ("OK", "OK\n"), "failed": ("FAIL", ""), "skipped": ("SKIP", ""), "partial": ("OK", "OK (skipped=1)\n"),
                   "printed": ("OK", "a.cc:1: MESSAGE: SKIPPED: needs root\n")}
        self.assertEqual(self.remaining(earlier, [*earlier, "other"])[0], ["failed", "skipped", "partial", "printed", "other"])

    def test_each_case_runs_on_one_system(self):
        script = Path(self.enterContext(tempfile.TemporaryDirectory())) / "shop_test.py"
        script.write_text(NEEDY_SUITE)
        words, path = ("-B", script, "-v"), {"PYTHONPATH": str(HERE)}
        first = self.run_suite(words, GYRE_PARTS="", SYSTEM="minimal", **path)
        self.assertEqual(first.stdout.split(), ["short"])
        names, passed = self.remaining({"shop": ("OK", first.stderr)}, ["shop"])
        self.assertEqual(names, ["shop"])
        second = {"GYRE_PARTS": "long", "GYRE_PASSED": passed, "SYSTEM": "full", **path}
        self.assertEqual(self.run_suite(words, **second).stdout.split(), ["needy", "slow"])
        self.assertEqual(self.run_suite((*words, "Shop"), **second).stdout.split(), ["needy", "short", "slow"])

    def test_selection(self):
        self.assertEqual(self.run_suite().stdout.split(), ["short", "slow"])
        self.assertEqual(self.run_suite(GYRE_PARTS="").stdout.split(), ["short"])
        self.assertEqual(self.run_suite(GYRE_PARTS="lint long").stdout.split(), ["short", "slow"])

    def test_only_the_part_slow_gets_all_rows(self):
        for parts, rows in ("long", "[0, 3]"), ("long slow", "[0, 1, 2, 3, 4]"):
            self.assertEqual(self.run_suite(("-Bc", "import tiers; print(tiers.sample(range(5), 3))"), GYRE_PARTS=parts).stdout.strip(), rows)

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
