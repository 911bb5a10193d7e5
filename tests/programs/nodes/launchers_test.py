#!/usr/bin/env python3
"""The launchers of the Java nodes are made after the classes that they run."""

import subprocess
import sys
import unittest

BUILD = sys.argv.pop()


class Launchers(unittest.TestCase):
    def test_classes_come_first(self):
        for name, main in (("broadcast", "Broadcast"), ("echo", "Echo")):
            inputs = subprocess.run(["ninja", "-C", BUILD, "-t", "inputs", f"tests/programs/nodes/java-{name}"], capture_output=True,
                                    text=True, check=True).stdout.splitlines()
            self.assertIn(f"tests/programs/nodes/java/{main}.class", inputs)


if __name__ == "__main__":
    unittest.main(verbosity=2)
