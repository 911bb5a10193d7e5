#!/usr/bin/env python3
"""The zoo: its table is complete, and gyre detects the listed bug of each node. The part `long` runs the easy bugs, and
one seed of each correct node. --all runs every bug, and 40 seeds of each correct node."""

import os
import re
import subprocess
import sys
import unittest

import runs

ROOT = runs.ROOT


class Zoo(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        if not os.path.samefile(os.path.join(ROOT, "build"), os.environ.get("GYRE_BUILD", "build")):
            self.skipTest("the zoo names programs in build/, and this is another build directory")
        for name in ("build", "tests"):
            os.symlink(os.path.join(ROOT, name), self.path(name))

    def zoo(self, *words, status, timeout=120):
        done = subprocess.run([sys.executable, "-B", "tests/bench/zoo.py", "--gyre", runs.GYRE, *words], cwd=self.scratch,
                              capture_output=True, text=True, timeout=timeout, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def test_the_table(self):
        with open(os.path.join(ROOT, "tests/bench/zoo.tsv"), encoding="utf-8") as file:
            rows = [line.rstrip("\n").split("\t") for line in file if not line.startswith("#")]
        bugs = [row for row in rows if row[0] == "bug"]
        self.assertGreaterEqual(len(bugs), 40)
        self.assertGreaterEqual(sum(int(row[4]) >= 3 for row in bugs), 10)
        groups = {row[1] for row in bugs}
        for kind in ("options", "right"):
            self.assertEqual({row[1] for row in rows if row[0] == kind}, groups)
        self.assertEqual(len([row for row in rows if row[0] == "options"]), len(groups))
        for row in rows:
            if row[0] == "options":
                self.assertGreaterEqual(int(re.search(r"--time-limit (\d+)", row[2]).group(1)), 20)

    @runs.wide
    def test_a_few_rows(self):
        done = self.zoo("tests/bench/zoo.tsv", "g-set", "--seeds", "1-3", "--rounds", "2", "--save", self.scratch,
                        "--time-budget", "120", status=0, timeout=280)
        self.assertRegex(done.stdout, r"cpp-g-set \(g-set\) .* correct: no alarm in 3 seeds\n")
        self.assertRegex(done.stdout, r"cpp-g-set overwrites \(g-set\) .* detected after \d, \d seeds; \d+ ops \+ \d+ faults of ")
        self.assertIn("\n2 bugs, 2 of which need three or more events: 2 detected, median ", done.stdout)
        self.assertIn("\nno false alarm in 3 runs", done.stdout)
        self.gyre("replay", "g-set-cpp-g-set-overwrites.json", status=1)

    def test_rows_that_are_not_as_expected(self):
        self.write("zoo.tsv", "options\ta\t-w echo --time-limit 1\nbug\ta\tbuild/tests/programs/nodes/cpp-echo\tlost\t1\tnothing\n"
                              "right\ta\ttests/programs/nodes/bad/wrong-echo.py\nright\ta\t./nowhere\n")
        done = self.zoo("zoo.tsv", "--seeds", "1-2", status=4)
        self.assertRegex(done.stdout, r"cpp-echo \(a\) .* NOT DETECTED in 2 seeds: lost\n")
        self.assertRegex(done.stdout, r"wrong-echo.py \(a\) .* FALSE ALARM at seed 1\n")
        self.assertEqual(done.stderr, "Skipped, because their programs do not exist: nowhere\n")

    def test_two_sets_of_options_are_compared(self):
        self.write("zoo.tsv", "options\ta\t-w echo --node-count 1 --time-limit 2\n"
                              "bug\ta\ttests/programs/nodes/bad/wrong-echo.py\twrong-echo\t1\tanswers with something else\n")
        done = self.zoo("zoo.tsv", "--seeds", "1-2", "--measure=--fixed", "--measure=--fixed --time-limit 3", status=0)
        self.assertEqual(done.stdout.count("2 of 2 seeds (34.2% to 100.0%)"), 2, done.stdout)
        self.assertRegex(done.stdout, r"--time-limit 3 needs [\d.]+ times the CPU time of --fixed \(geometric mean of 1 bugs\)")

    def test_programs_that_cannot_be_started(self):
        self.write("node", "#!/opt/none/python3\n", 0o755)
        self.write("zoo.tsv", "options\ta\t-w echo --time-limit 1\nright\ta\t./node\nbug\ta\t./node\tlost\t1\tnothing\n")
        done = self.zoo("zoo.tsv", "--seeds", "1-20", "--jobs", "1", status=4)
        self.assertEqual(len(re.findall(r"node \(a\) .* NO RESULT: .*cannot run .*/opt/none/python3", done.stdout)), 2, done.stdout)
        self.assertNotIn("no false alarm", done.stdout)

    def test_bad_tables(self):
        for text, line in [("bug\ta", 1), ("#\nright\ta\tx", 2), ("options\ta\t-w echo\nbug\ta\t/bin/cat\tlost\tdeep\tx", 2)]:
            with self.subTest(text):
                self.write("zoo.tsv", text)
                self.assertIn(f"zoo.tsv:{line}: expected `options GROUP OPTIONS`", self.zoo("zoo.tsv", status=2).stderr)
        self.write("zoo.tsv", "options\ta\t-w ecco\nright\ta\t/bin/cat")
        self.assertRegex(self.zoo("zoo.tsv", status=4).stdout, "NO RESULT: .*'ecco'")
        self.assertIn("No such file or directory: 'none.tsv'", self.zoo("none.tsv", status=2).stderr)

    def select_rows(self, is_wanted):
        """Writes the table with the options and a sample of the wanted rows, and returns the number of these rows."""
        with open(os.path.join(ROOT, "tests/bench/zoo.tsv"), encoding="utf-8") as file:
            rows = [line.split("\t") for line in file if not line.startswith("#")]
        wanted = list(filter(is_wanted, rows))
        self.assertGreaterEqual(len(wanted), 20)
        chosen = runs.sample(wanted, 3)
        self.write("zoo.tsv", "".join("\t".join(row) for row in rows if row[0] == "options" or row in chosen))
        return len(chosen)

    @runs.long
    def test_no_false_alarm(self):
        count = self.select_rows(lambda row: row[0] == "right")
        done = self.zoo("zoo.tsv", "--detect-only", "--seeds", "1-1", "--jobs", "1", status=0, timeout=900)
        self.assertIn(f"no false alarm in {count} runs of correct nodes", done.stdout)

    @runs.long
    def test_bugs_of_one_or_two_events_are_detected(self):
        count = self.select_rows(lambda row: row[0] == "bug" and int(row[4]) <= 2)
        done = self.zoo("zoo.tsv", "--detect-only", "--seeds", "1-5", "--jobs", "1", "--time-budget", "300", status=0,
                        timeout=900)
        self.assertRegex(done.stdout, rf"\n{count} bugs, .*: {count} detected")

    @runs.wide
    def test_all(self):
        done = self.zoo("tests/bench/zoo.tsv", "--detect-only", "--seeds", "1-40", "--time-budget", "300", status=0,
                        timeout=4 * 3600)
        print(done.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
