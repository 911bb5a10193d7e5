#!/usr/bin/env python3
"""workloads/examples: each is complete, and gives the failure that its README expects.

The second test needs --all. GYRE_EXAMPLES names a copy of the examples in which their packages are installed.
"""

import os
import pathlib
import re
import shutil
import tomllib
import unittest

import runs

EXAMPLES = pathlib.Path(os.environ.get("GYRE_EXAMPLES", f"{runs.ROOT}/workloads/examples"))


class Examples(runs.RunsTestCase):
    def enter(self, example):
        """Returns the expected anomaly."""
        self.setUp()
        shutil.copytree(example, self.scratch, dirs_exist_ok=True)
        return re.search(r"\ngyre sweep\n```\n\nExpected: `([\w-]+)`", self.read("README.md"))[1]

    def test_each_has_valid_options_and_a_workload_that_starts(self):
        for example in sorted(file.parent for file in EXAMPLES.glob("*/gyre.toml")):
            with self.subTest(example.name):
                self.enter(example)
                self.assertIn("gyre.toml has default", " ".join(self.gyre("sweep", "none", status=254).err.split()))
                file = tomllib.loads(self.read("gyre.toml"))
                test = file | file["default"]
                server = ("--bin", "false") if "bin" in test else ("--serve", "false", "--serve-as", "root")
                done = self.gyre("test", "-w", test["workload"], *server, "--nodes", "n0,n1,n2,db", "--json", status=1)
                self.assertEqual(done.json()["reason"], "setup-failed")

    @runs.wide
    def test_a_sweep_gives_the_expected_failure(self):
        for example in sorted(file.parent for file in EXAMPLES.glob("*/gyre.toml")):
            with self.subTest(example.name):
                anomaly = self.enter(example)
                has_library = any((example / name).exists() for name in ("node_modules", "lib", "node"))
                if not (has_library or shutil.which({"valkey": "valkey-server", "shop": "django-admin"}.get(example.name, example.name))):
                    self.skipTest(f"{example.name} is not installed")
                done = self.gyre("sweep", "--shrink-budget", 0.1, "--json", status=1, timeout=900,
                                 env={**os.environ, **dict(re.findall(r"export (\w+)=(\S+)", self.read("README.md")))})
                self.assertRegex(done.json()["seed_file"], f"^seeds/{anomaly}-")


if __name__ == "__main__":
    unittest.main()
