#!/usr/bin/env python3
"""The zoo: its table is complete, and gyre detects the listed bug of each node. The part `long` runs the easy bugs, and
one seed of each correct node. --all runs every bug, and 40 seeds of each correct node."""

import os
import re
import unittest

import runs
from golden import Message

ROOT = runs.ROOT


class Zoo(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        if not os.path.samefile(os.path.join(ROOT, "build"), os.environ.get("GYRE_BUILD", "build")):
            self.skipTest("the zoo names programs in build/, and this is another build directory")
        for name in ("build", "tests"):
            os.symlink(os.path.join(ROOT, name), self.path(name))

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
        done = self.gyre("zoo", "tests/bench/zoo.tsv", "g-set", "--seeds", "1-3", "--rounds", "2", "--save", self.scratch,
                         "--time-budget", "120", status=0, timeout=280)
        Message("cpp-set-set-right").assert_in(done.out)
        Message("cpp-set-overwrites-set").assert_in(done.out)
        Message("bugs-them-three-events").assert_in(done.out)
        Message("no-false-alarm").assert_in(done.out)
        self.gyre("replay", "g-set-cpp-g-set-overwrites.json", status=1)

    def test_what_is_not_convicted(self):
        self.write("zoo.tsv", "options\ta\t-w echo --time-limit 1\nbug\ta\tbuild/tests/programs/nodes/cpp-echo\tlost\t1\tnothing\n"
                              "right\ta\ttests/nodes/bad/wrong-echo.py\nright\ta\t./nowhere\n")
        done = self.gyre("zoo", "zoo.tsv", "--seeds", "1-2", status=4)
        Message("cpp-echo-not-detected").assert_in(done.out)
        self.assertEqual(done.err, Message("rows-left-out-because"))

    def test_programs_that_cannot_be_started(self):
        self.write("node", "#!/opt/none/python3\n", 0o755)
        self.write("zoo.tsv", "options\ta\t-w echo --time-limit 1\nright\ta\t./node\nbug\ta\t./node\tlost\t1\tnothing\n")
        done = self.gyre("zoo", "zoo.tsv", "--seeds", "1-20", "--jobs", "1", status=4)
        Message("node-no-result-starting").assert_in(done.out)
        self.assertEqual(len(re.findall(r"\nnode \(a\) +1 +\d\.\d  .*SCRATCH/node", done.out)), 2, done.out)
        Message("no-false-alarm").assert_not_in(done.out)

    def test_bad_tables(self):
        for text, why in [("bug\ta", Message("line-neither-options-right")),
                          ("#\nright\ta\tx", Message("line-no-options-above")),
                          ("options\ta\t-w echo\nbug\ta\t/bin/cat\tlost\tdeep\tx", Message("line-depth-no-number")),
                          ("options\ta\t-w ecco\nright\ta\t/bin/cat", Message("line-no-workload-ecco"))]:
            with self.subTest(text):
                self.write("zoo.tsv", text)
                done = self.gyre("zoo", "zoo.tsv", status=254)
                why.assert_in(done.err)
                Message("rows-between-tabs-options").assert_in(done.err)
        self.assertEqual(self.gyre("zoo", "none.tsv", status=254).err, Message("cannot-open-none-tsv"))

    def select_rows(self, is_wanted):
        """Writes the table with the options and the wanted rows, and returns the number of these rows."""
        with open(os.path.join(ROOT, "tests/bench/zoo.tsv"), encoding="utf-8") as file:
            rows = [line.split("\t") for line in file if not line.startswith("#")]
        self.write("zoo.tsv", "".join("\t".join(row) for row in rows if row[0] == "options" or is_wanted(row)))
        return sum(map(is_wanted, rows))

    @runs.long
    def test_no_false_alarm(self):
        count = self.select_rows(lambda row: row[0] == "right")
        done = self.gyre("zoo", "zoo.tsv", "--convict-only", "--seeds", "1-1", "--jobs", "1", status=0, timeout=900)
        self.assertIn(f"no false alarm in {count} runs of correct nodes", done.out)

    @runs.long
    def test_bugs_of_one_or_two_events_are_detected(self):
        count = self.select_rows(lambda row: row[0] == "bug" and int(row[4]) <= 2)
        self.assertGreaterEqual(count, 20)
        done = self.gyre("zoo", "zoo.tsv", "--convict-only", "--seeds", "1-5", "--jobs", "1", "--time-budget", "300", status=0,
                         timeout=900)
        self.assertRegex(done.out, rf"\n{count} bugs, .*: {count} detected")

    @runs.wide
    def test_all(self):
        done = self.gyre("zoo", "tests/bench/zoo.tsv", "--convict-only", "--seeds", "1-40", "--time-budget", "300", status=0,
                         timeout=4 * 3600)
        print(done.out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
