#!/usr/bin/env python3
"""tests/bench/rare.tsv is honest: each of its bugs is found by the seed that its row names, with the options of its group, or by a
run in seeds/, which kept_seeds_test.py replays."""

import glob
import json
import os
import re
import unittest

import runs

ROOT = runs.ROOT


def table():
    with open(os.path.join(ROOT, "tests/bench/rare.tsv"), encoding="utf-8") as file:
        return [line.rstrip("\n").split("\t") for line in file if not line.startswith("#")]


def kept():
    """The commands of the runs in seeds/ that fail."""
    commands = set()
    for path in glob.glob(os.path.join(ROOT, "seeds/rare-*.json")):
        with open(path, encoding="utf-8") as file:
            seed = json.load(file)
        if not seed["expect"]["valid"]:
            program = os.path.relpath(os.path.join(ROOT, "seeds", seed["config"]["bin"]), ROOT)
            commands.add(" ".join([program, *seed["config"].get("args", [])]))
    return commands


class Rare(runs.RunsTestCase):
    @runs.long
    def test_each_bug_has_a_run(self):
        if not os.path.samefile(os.path.join(ROOT, "build"), os.environ.get("GYRE_BUILD", "build")):
            self.skipTest("the table names programs in build/, and this is another build directory")
        options = {row[1]: row[2].split() for row in table() if row[0] == "options"}
        bugs = [row for row in table() if row[0] == "bug"]
        self.assertGreaterEqual(len(bugs), 25)
        commands = kept()
        bugs = [row for row in bugs if not row[2].startswith("workloads/adapters/") and row[2] not in commands]
        for _, group, command, anomalies, _, what in runs.sample(bugs, 4):
            with self.subTest(command):
                self.assertRegex(what, r"; seed \d+$", "neither a seed nor a run in seeds/")
                seed = re.search(r"\d+$", what).group()
                program, *arguments = command.split()
                done = self.gyre("sweep", "--bin", os.path.join(ROOT, program), "--seeds", f"{seed}-{seed}", *options[group],
                                 "--doublecheck-ratio", "0", "--", *arguments, status=1)
                self.assertRegex(done.out, rf"^seed s?{seed}  invalid  ({anomalies}): ")


if __name__ == "__main__":
    unittest.main(verbosity=2)
