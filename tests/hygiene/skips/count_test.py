#!/usr/bin/env python3
"""Skips are counted in each form that tests report them in."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


class Count(unittest.TestCase):
    def count(self, output, result="OK"):
        with tempfile.NamedTemporaryFile("w") as log:
            print(json.dumps({"name": "gyre:runs / shop", "result": result, "stdout": "", "stderr": output}), file=log, flush=True)
            done = subprocess.run([sys.executable, Path(__file__).with_name("count.py"), log.name], capture_output=True, text=True,
                                  check=False)
        return int(done.stdout.split()[0]), done.returncode

    def test_cases_and_exit_status(self):
        for output, expected in [
            ("OK\n", (0, 0)),
            ("test_a (A.test_a) ... skipped 'only in the part long'\n\nOK (skipped=1)\n", (0, 0)),
            ("test_a (A.test_a) ... skipped 'passed on another system'\n\nOK (skipped=1)\n", (0, 0)),
            ("test_a (A.test_a) ... skipped 'SKIPPED: this machine has no snapshots'\n\nOK (skipped=1)\n", (1, 0)),
            ("test_a (A.test_a) ... skipped 'go is not installed'\n\nOK (skipped=1)\n", (1, 1)),
            ("ss\nOK (skipped=2)\n", (2, 1)),
            ("a.cc:1: MESSAGE: SKIPPED: there is no objdump\n", (1, 1)),
        ]:
            with self.subTest(output):
                self.assertEqual(self.count(output), expected)

    def test_a_skipped_program_needs_a_reason(self):
        self.assertEqual(self.count("", "SKIP"), (1, 1))


if __name__ == "__main__":
    unittest.main()
