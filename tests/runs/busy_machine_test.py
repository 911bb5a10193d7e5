#!/usr/bin/env python3
"""Other processes of the machine change nothing in a run."""

import subprocess
import sys
import unittest

import runs

LOOKS = """#!/usr/bin/env python3
import os, sys
os.mkdir("folder")
assert len({os.stat("folder/../" * 20 + "folder").st_ino for _ in range(5000)}) == 1
os.execv(sys.argv[1], sys.argv[1:])
"""
RENAMES = "import os\nos.mkdir('a')\nwhile True: os.rename('a', 'b'); os.rename('b', 'a')"


class BusyMachine(runs.RunsTestCase):
    def test_paths_with_two_dots_while_another_process_renames(self) -> None:
        with subprocess.Popen([sys.executable, "-c", RENAMES], cwd=self.scratch) as other:
            try:
                self.gyre("test", "-w", "echo", "--bin", self.write("looks.py", LOOKS, 0o755), "--node-count", "1", "--seed", "1",
                          "--time-limit", "1", "--step-wall-limit", "100", "--doublecheck", "--", runs.built("cpp-echo"), status=0)
            finally:
                other.kill()


if __name__ == "__main__":
    unittest.main(verbosity=2)
