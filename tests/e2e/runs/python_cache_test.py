#!/usr/bin/env python3
"""gyre compiles a project's Python modules once, and a run does not depend on its cache."""

import glob
import json
import os
import shutil
import unittest

import runs

PYTHON = "/usr/bin/python3"
# A module below 1,000 bytes is left to the node.
MODULE = "ANSWER = {}\n\n\ndef fail():\n    raise ValueError(ANSWER)\n" + "# filler\n" * 120
MAIN = """import os, sys
compiled = []
sys.addaudithook(lambda event, args: event == "compile" and compiled.append(os.path.basename(args[1])))
import shop
print("answer", shop.ANSWER, "compiled", *compiled, flush=True)
shop.fail()
"""
HOOK = """from importlib.machinery import SourceFileLoader
SourceFileLoader.source_to_code = lambda self, data, path, *rest: compile(data.replace(b"41", b"7"), path, "exec")
"""


class PythonCache(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        self.cache = f"{self.scratch}-cache"
        self.addCleanup(shutil.rmtree, self.cache, ignore_errors=True)
        os.mkdir(self.path("store"))
        self.write("shop.py", MODULE.format(41))
        self.write("main.py", MAIN)

    def start(self, *options, cache=None):
        """Returns the call digest and the output."""
        env = {**os.environ, "XDG_CACHE_HOME": cache or self.cache}
        command = ["env", "-i", PYTHON, *options, "main.py"]
        self.gyre("test", "--seed", 1, "--date", "2030-01-01", "-w", "echo", "--node-count", 1, "--bin",
                  self.write("node", f"#!/bin/sh\ncd {self.scratch} && exec {' '.join(command)} >&2\n", 0o755), env=env, status=1)
        record = json.loads(self.read("store/latest/run.json"))
        self.assertEqual(record["result"]["grade"], "exact")
        return record["result"]["call_digest"], self.read("store/latest/node-logs/n0.log")

    def cached_files(self):
        return glob.glob(f"{self.cache}/gyre/python/*")

    def test_a_cold_a_warm_a_damaged_and_a_missing_cache_give_the_same_run(self):
        cold = self.start()
        self.assertNotIn("compiled shop.py", cold[1])
        self.assertIn(f'File "{self.scratch}/shop.py", line 5, in fail', cold[1])
        self.assertTrue(self.cached_files())
        self.assertEqual(self.start(), cold)
        for file in self.cached_files():
            os.truncate(file, 60)
        self.assertEqual(self.start(), cold)
        self.assertEqual(self.start(cache="/dev/null/cache"), cold)

    def test_an_edit_that_keeps_the_size_and_the_time_takes_effect(self):
        self.assertIn("answer 41", self.start()[1])
        before = os.stat(self.path("shop.py"))
        os.utime(self.write("shop.py", MODULE.format(42)), ns=(before.st_atime_ns, before.st_mtime_ns))
        self.assertIn("answer 42", self.start()[1])

    def test_a_module_is_also_offered_right_after_a_missing_file(self):
        """A node's own process answers such opens, unless its system calls are traced."""
        self.write("main.py", MAIN.replace("import shop", "try: open('/usr/missing')\nexcept OSError: import shop"))
        self.assertNotIn("compiled shop.py", self.start()[1])

    def test_a_small_module_is_left_to_the_node(self):
        self.write("shop.py", "ANSWER = 1")
        self.assertIn("compiled shop.py", self.start()[1])

    def test_each_level_of_optimization_has_its_own_module(self):
        self.write("shop.py", MODULE.format("__debug__"))
        for options, answer in ((), "True"), (("-O",), "False"):
            output = self.start(*options)[1]
            self.assertIn(f"answer {answer}", output)
            self.assertNotIn("compiled shop.py", output)

    def test_the_node_reports_its_own_warnings_and_errors(self):
        for source, text in ("1 is 1", "SyntaxWarning"), ("'\\d'", "invalid escape sequence"), ("(", "SyntaxError"):
            self.write("shop.py", MODULE.format(source))
            self.assertIn(text, self.start("-Wall")[1])

    def test_an_import_hook_still_rewrites_sources(self):
        self.write("hook.py", HOOK)
        self.write("main.py", "import hook\n" + MAIN)
        self.assertIn("answer 7", self.start()[1])


if __name__ == "__main__":
    unittest.main()
