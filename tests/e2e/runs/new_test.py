#!/usr/bin/env python3
"""What `gyre new` writes: each language with each workload builds and runs at once, as it says, and is right.

The quick version compiles only a few workloads; with --all every one."""

import concurrent.futures
import os
import re
import shutil
import subprocess
import unittest

import runs
from golden import Message

TOOLS = {"cpp": "g++", "go": "go", "java": "javac", "javascript": "node", "python": "python3", "rust": "rustc"}


def listed(name, text):
    return re.search(rf"\b{name}: (.*?)\.", " ".join(text.split())).group(1).split(", ")


class New(runs.RunsTestCase):
    @runs.slow
    def test_every_pair_runs_at_once(self):
        told = self.gyre("new", "--help", status=0).out
        languages, workloads = listed("Languages", told), listed("Workloads", told)
        self.assertEqual(languages, sorted(TOOLS))
        self.assertGreaterEqual(len(workloads), 12)
        pairs = []
        for language in languages:
            if shutil.which(TOOLS[language]):
                # Without --all: every workload in Python, and one workload in each other language.
                few = language != "python" and not runs.ALL
                pairs += [(language, workload) for workload in (("lin-kv",) if few else workloads)]
            else:
                with self.subTest(language):
                    self.skipTest(f"{TOOLS[language]} is not installed")
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            for pair, done in zip(pairs, pool.map(self.make_and_run, pairs)):
                with self.subTest(pair):
                    self.assertIn(f"\nVALID  {pair[1]}\n", done)

    @runs.languages
    def test_javascript_inside_a_package_of_modules(self):
        self.write("package.json", '{"type": "module"}')
        self.assertIn("\nVALID  echo\n", self.make_and_run(("javascript", "echo")))
        self.gyre("new", "javascript", "workload", status=0)
        self.gyre("test", "--seed", 1, "--time-limit", 0.5, status=0)

    @runs.long
    def test_every_adapter_runs_at_once(self):
        for workload in listed("Workloads", self.gyre("new", "--help", status=0).out):
            with self.subTest(workload):
                done = self.make_and_run(("python", workload, "--server"))
                self.assertIn(f"\nVALID  {workload}\n", done)
                self.assertNotIn("Warning", done)
        self.assertEqual(self.gyre("new", "go", "echo", "--server", status=254).err,
                         Message("adapters-python-whatever"))

    def test_mistakes_in_an_adapter(self) -> None:
        self.gyre("new", "python", "lin-kv", "--server", "mine", status=0)
        text = self.read("mine/lin-kv-adapter.py")
        for old, new, said in (
                ("node.run(*command)", 'node.run("sever")', Message("sever-not-found-check")),
                ("node.run(*command)", 'node.run("true")', Message("must-stay-foreground")),
                ('request["key"]', 'request["kee"]', Message("keyerror-kee-wrong-py"))):
            with self.subTest(new):
                self.write("mine/wrong.py", text.replace(old, new), 0o755)
                said.assert_in(self.gyre("test", "-w", "lin-kv", "--bin", "mine/wrong.py", "--node-count", "1",
                                              "--time-limit", "1", "--rate", "20", "--seed", "1").out)

    def make_and_run(self, pair):
        """What is printed by the commands that gyre new prints, for a second of virtual time."""
        told = self.gyre("new", *pair, "-".join(pair), status=0).out
        commands = "\n".join(re.findall(r"^ {4}(.*)$", told, re.M))
        self.assertEqual(len(re.findall(r"\bgyre test\b.* --node-count 1\b", commands)), 1, told)
        # Optimizing takes most of the time here, and gains nothing.
        commands = commands.replace(" --time-limit 10", "")
        commands = commands.replace(" -O2 ", " -O0 ").replace("gyre test ", f"{runs.GYRE} test --time-limit 1 --rate 200 ")
        done = subprocess.run(["bash", "-ec", commands], cwd=self.scratch, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=600, check=False)
        return done.stdout

    def sweep_in(self, directory, *words):
        return subprocess.run([runs.GYRE, "sweep", "--jobs", "1", "--time-limit", "2", *words], cwd=self.path(directory), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=600, check=False)

    def test_a_generated_node_is_swept_as_a_cluster(self):
        for workload, status, said in ("unique-ids", 0, "(all)    partition"), ("g-set", 1, "The nodes sent no message"):
            self.gyre("new", "python", workload, status=0)
            done = self.sweep_in(workload, "--seeds", "1-2")
            self.assertEqual(done.returncode, status, done.stdout)
            self.assertIn(said, done.stdout)

    @runs.languages
    def test_a_compiled_node_is_built_by_its_sweep(self):
        for language in "go", "java":
            self.gyre("new", language, "echo", language, status=0)
            done = self.sweep_in(language, "--seed", "1")
            self.assertEqual(done.returncode, 0, done.stdout)

    def test_an_existing_node_gets_a_test_with_its_build_command(self):
        self.gyre("new", "python", "echo", "source", status=0)
        self.assertIn("There is no program my node", self.gyre("new", "echo", "my node", status=254).err)
        self.write("Makefile", "all:\n\tcp source/node.py . && cp source/echo.py 'my node'\n")
        self.gyre("new", "echo", "my node", status=0)
        done = self.sweep_in(".", "--seed", "1")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn("gyre.toml already exists", self.gyre("new", "broadcast", "my node", status=254).err)

    def test_a_sweep_needs_no_seeds(self):
        self.gyre("new", "python", "g-set", status=0)
        self.gyre("sweep", "-w", "g-set", "--bin", "g-set/g-set.py", "--node-count", 2, "--time-limit", 1, "--stop-after", 1, status=1)

    def test_files_are_not_overwritten(self):
        self.gyre("new", "python", "echo", "mine", status=0)
        self.gyre("new", "python", "echo", "mine", status=0)  # There is nothing to change.
        path = os.path.join(self.scratch, "mine/echo.py")
        with open(path, "a", encoding="utf-8") as file:
            file.write("# My own.\n")
        refused = self.gyre("new", "python", "echo", "mine", status=254)
        self.assertEqual(refused.err, Message("mine-echo-py-exists"))
        with open(path, encoding="utf-8") as file:
            self.assertTrue(file.read().endswith("# My own.\n"))

    def test_other_names_of_languages(self):
        Message("wrote-echo-js").assert_in(self.gyre("new", "js", "echo", "js", status=0).out)
        Message("wrote-echo-go").assert_in(self.gyre("new", "golang", "echo", "go", status=0).out)

    def test_wrong_words(self):
        Message("no-library-cobol-choose").assert_in(self.gyre("new", "cobol", "echo", status=254).err)
        Message("no-workload-ecco-choose").assert_in(self.gyre("new", "python", "ecco", status=254).err)


if __name__ == "__main__":
    unittest.main(verbosity=2)
