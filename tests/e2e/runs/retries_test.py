#!/usr/bin/env python3
"""A right broadcast, whose nodes send again on a timer what was not acknowledged, in the idiom of each language: partitions
never convict it, and each run is exact.

The quick version runs two seeds of those in Python and Node.js; --all 200 of each language that is there.
"""

import json
import unittest

import runs

# How each program is found, and its name.
PROGRAMS = {
    "C#": (runs.built, "csharp-broadcast"),
    "Elixir": (runs.built, "elixir-broadcast"),
    "Erlang": (runs.built, "erlang-broadcast"),
    "Go": (runs.built, "go-broadcast"),
    "Java": (runs.built, "java-broadcast"),
    "Node.js": (runs.node, "node/broadcast.js"),
    "Python": (runs.node, "python/broadcast.py"),
    "Ruby": (runs.node, "ruby/broadcast.rb"),
    "Rust": (runs.built, "rust-broadcast"),
}


class Retries(runs.RunsTestCase):
    @runs.long
    def test_partitions_never_convict(self):
        for language, (find, name) in PROGRAMS.items():
            if not runs.ALL and language not in ("Node.js", "Python"):
                continue
            with self.subTest(language):  # skipped where its toolchain is missing
                done = self.gyre("sweep", "-w", "broadcast", "--bin", find(name), "--node-count", "3", "--nemesis", "partition",
                                 "--nemesis-interval", "2", "--time-limit", "10" if runs.ALL else "4", "--seeds",
                                 "1-200" if runs.ALL else "1-2", "--step-wall-limit", "60", "--out", "out.jsonl", status=0,
                                 timeout=3600)
                outcomes = [json.loads(line) for line in self.read("out.jsonl").splitlines()]
                self.assertEqual([outcome for outcome in outcomes if outcome["grade"] != "exact"], [], str(done))


if __name__ == "__main__":
    unittest.main(verbosity=2)
