#!/usr/bin/env python3
"""Real builds with the sanitizers of GCC and Clang: a correct program passes, and a report is a failure with its line."""

import json
import os
import shutil
import subprocess
import unittest

import runs

SOURCE = os.path.join(runs.HERE, "sanitizers", "bugs.c")
# The sanitizer that detects each bug, the finding, and a part of the report.
BUGS = {"use-after-free": ("address", "sanitizer", "heap-use-after-free"), "leak": ("address", "sanitizer", "memory leaks"),
        "race": ("thread", "data-race", "data race"), "overflow": ("undefined", "sanitizer", "signed integer overflow")}
CLIENT = ("--client", "busybox wget -qO- http://app:8000/")


def line_of(bug):
    with open(SOURCE, encoding="utf-8") as source:
        return next(f"bugs.c:{number}" for number, line in enumerate(source, 1) if line.endswith(f"// {bug}\n"))


class Sanitizers(runs.RunsTestCase):
    def build(self, compiler, sanitizer):
        if not os.path.exists(self.path(sanitizer)):
            shutil.copy(SOURCE, self.scratch)
            subprocess.run([compiler, "-g", f"-fsanitize={sanitizer}", "bugs.c", "-o", sanitizer], cwd=self.scratch, check=True)
        return f"./{sanitizer}"

    def assert_reported(self, done, bug):
        _, kind, defect = BUGS[bug]
        self.assertIn(f"{line_of(bug)}: {defect}", " ".join(done.out.split()))
        self.assertIn(f'"{kind}"', self.read("store/latest/run.json"))

    def check_commands(self, compiler):
        for sanitizer in "address", "thread", "undefined":
            with self.subTest(sanitizer):
                done = self.gyre("run", "--seed", 1, "--doublecheck", "--", self.build(compiler, sanitizer), "none", status=0)
                self.assertNotIn("leaky", done.out + done.err)
                result = self.gyre("run", "--seed", 1, "--json", "--", f"./{sanitizer}", "none", status=0).json()
                self.assertIn(("sanitizers", "met"), [(each["name"], each["state"]) for each in result["obligations"]])
        for bug, (sanitizer, _, _) in BUGS.items():
            with self.subTest(bug):
                # The exit status and the output of the sanitized program are lost.
                script = f"{self.build(compiler, sanitizer)} {bug} {'2>/dev/null' * (bug != 'leak')}; true"
                self.assert_reported(self.gyre("run", "--seed", 1, "--", "sh", "-c", script, status=1), bug)
        script = "ASAN_OPTIONS=log_path=/tmp/report ./address use-after-free; true"
        self.assert_reported(self.gyre("run", "--seed", 1, "--", "sh", "-c", script, status=1), "use-after-free")
        self.gyre("run", "--seed", 1, "--", "sh", "-c", "echo 'bugs.c:1:2: runtime error: a quotation' >&2", status=0)

    def test_gcc(self):
        self.check_commands("gcc")

    @runs.long
    def test_a_test_may_expect_its_child_to_die_of_a_report(self):
        self.build("gcc", "address")
        canary = "./address use-after-free 2>report && exit 1"
        self.gyre("run", "--seed", 1, "--doublecheck", "--", "sh", "-c", f"{canary}; grep -q AddressSanitizer report", status=0)
        self.gyre("replay", "--strict", status=0)
        # The test's own failure counts, and so does a report that it captures and then ignores.
        done = self.gyre("run", "--seed", 1, "--json", "--", "sh", "-c", f"{canary}; ./address leak 2>&1 | cat; true", status=1)
        self.assertIn(line_of("leak"), done.json()["text"])
        tap = "./address use-after-free 2>report && echo 'not ok 1 - canary'; echo 'not ok 2 - stock'; echo 1..2; exit 1"
        self.assertIn("stock", self.gyre("run", "--seed", 1, "--json", "--", "sh", "-c", tap, status=1).json()["text"])

    @runs.long
    def test_clang(self):
        self.check_commands("clang-22")
        subprocess.run(["clang-22", "-fsanitize=undefined", "-fsanitize-minimal-runtime", SOURCE, "-o", self.path("minimal")], check=True)
        self.gyre("run", "--seed", 1, "--", "./minimal", "none", status=0)
        done = self.gyre("run", "--seed", 1, "--", "sh", "-c", "./minimal overflow 2>/dev/null; true", status=1)
        self.assertIn("add-overflow", done.out)

    @runs.long
    def test_a_server_is_swept_shrunk_and_fixed(self):
        for bug in "use-after-free", "race":
            with self.subTest(bug):
                program = self.build("gcc", BUGS[bug][0])
                self.write("server", f"#!/bin/sh\nexec {program} serve {bug}\n", 0o755)
                test = ("--files", ".", "--service", "app=./server", *CLIENT, "--seeds", "1-4", "--seeds-per-start", 4)
                self.gyre("sweep", *test, *runs.FIRST_FAILURE, "--out", f"{bug}.jsonl", status=1)
                self.gyre("shrink", json.loads(self.read(f"{bug}.jsonl").splitlines()[0])["store"], status=1)
                self.assert_reported(self.gyre("replay", status=1), bug)
                self.assertIn(line_of(bug), self.gyre("explain").out.splitlines()[0])
                self.gyre("save", "store/latest", f"seeds/{bug}.json", "--regression", "--nearby", 0, status=0)
                self.write("server", f"#!/bin/sh\nexec {program} serve none\n", 0o755)
                self.gyre("replay", f"seeds/{bug}.json", "--nearby", 1, status=0)
                self.assertNotIn("leaky", self.gyre("sweep", *test, "--doublecheck", status=0).out)


if __name__ == "__main__":
    unittest.main()
