#!/usr/bin/env python3
"""Each field that gyre writes is in the manual's chapter on that file or output."""

import json
import pathlib
import re
import unittest

import runs

PAGE = (pathlib.Path(runs.ROOT) / "docs/reference/file-formats.md").read_text()
TEST = ("-w", "unique-ids", "--bin", f"{runs.NODES}/python/unique-ids-wrong.py", "--node-count", 2, "--rate", 1000, "--time-limit", 0.1)


class DocumentedFields(runs.RunsTestCase):
    def check(self, fields, *headings):
        chapters = "".join(PAGE.split(f"\n## {heading}\n")[1].split("\n## ")[0] for heading in headings)
        self.assertEqual(set(fields) - set(re.findall(r"[\w?-]+", " ".join(re.findall(r"`[^`\n]+`", chapters)))), set(), headings)

    def test_a_sweep_that_saves_a_failure(self):
        sweep = self.gyre("sweep", *TEST, "--seeds", "1-3", "--shrink", "--out", "out", "--exercised", "exercised", "--json",
                          status=1).json()
        self.check([*sweep, *sweep["failures"][0], *json.loads(self.read("exercised"))], "Sweep results")
        line = json.loads(self.read("out").splitlines()[0])
        self.check([*line, *line["coverage"]], "Sweep results", "JSON output")
        self.check(json.loads(self.read("store/latest/run.json")), "run.json")
        self.check(json.loads(self.read("store/latest/results.json")), "results.json")
        self.check([field for op in self.history(with_recovery=True) for field in op], "history.jsonl")
        self.gyre("save", "store/latest", "seed.json", "--nearby", 1, status=0)
        seed = json.loads(self.read("seed.json"))
        self.check([*seed, *seed["failure"], *seed["config"]["operations"][0]], "run.json", "Seed files")
        self.check(self.gyre("replay", "seed.json", "--json", status=1).json(), "JSON output")


if __name__ == "__main__":
    unittest.main(verbosity=2)
