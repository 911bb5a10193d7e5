#!/usr/bin/env python3
"""What gyre bisect stores with a run, and what gyre explain makes of it."""

import json
import os
import re
import unittest

import runs
from golden import Message

KILL = '{"at": "90ms", "f": "kill", "nodes": ["n3"], "for": "1s"}'
OPTIONS = "-w unique-ids --node-count 5 --time-limit 3 --rate 30 --faults kill.jsonl --rpc-timeout 0.1 --seed 1"
NEEDED = "Needed faults: 1 of 1."


class Cause(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        self.write("kill.jsonl", KILL)
        self.gyre("test", *OPTIONS.split(), "--bin", runs.built("cpp-block-ids"), "--", "--bug", "saves-later", status=1)

    @runs.long
    def test_the_answer_is_stored_and_the_run_without_the_fault_passes(self) -> None:
        out = self.gyre("bisect", "--time-budget", "200", status=0).out
        self.assertIn(NEEDED, out)
        passing = re.search(r" diff \S+ (\S+)\n", out)[1]
        Message("reproduced-digest").assert_in(self.gyre("replay", passing, "--strict", status=0).out)
        self.gyre("bisect", "--time-budget", "0.001")
        self.assertIn(NEEDED, self.gyre("explain", status=0).out)

        self.write("store/latest/cause.json", json.dumps({"format": 1, "faults": [{"at": "noon"}]}))
        Message("cause-json-cannot-read").assert_in(self.gyre("explain", status=254).err)

    @runs.long
    def test_a_seed_file_gets_a_stored_run_with_the_answer(self) -> None:
        self.gyre("save", "store/latest", "kept.json", "--nearby", 0, status=0)
        out = self.gyre("bisect", "kept.json", "--time-budget", "200", status=0).out
        self.assertFalse(os.path.exists(self.path("store/latest/cause.json")))
        self.assertIn(NEEDED, self.gyre("explain", "--full", re.search(r" explain (\S+)\n", out)[1]).out)

    def test_the_answers_of_earlier_releases_keep_their_facts(self) -> None:
        with open(os.path.join(runs.ROOT, "tests/e2e/golden/old-causes.jsonl"), encoding="utf-8") as file:
            causes = [json.loads(line) for line in file]
        self.assertTrue(causes)
        turn = {"from": 10_000_000, "to": 30_000_000}
        for cause in causes:
            more = {"anomaly": "duplicated", "turning_point": turn, "calm": {"count": 2, "of": 3}, "passing_run": "store/other"}
            self.write("store/latest/cause.json", json.dumps({**cause, **more}))
            out = self.gyre("explain", status=0).out
            blame, event = cause["blame"], cause["blame"]["event"]
            for fact in (f"pattern: {blame['pattern']}; remedy: {blame['remedy']}",
                         f"event: {event['time'] / 1e9:.3f} s {event['node']} {event['kind']} {event['text']}",
                         "decided between 0.010 s and 0.030 s", "2 of 3 seeds fail", "passing run: store/other"):
                self.assertIn(fact, out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
