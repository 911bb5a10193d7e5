#!/usr/bin/env python3
"""The cause of a failure: gyre bisect names it and proves it, and gyre explain gives the same answer."""

import json
import os
import re
import unittest

import runs
from golden import Message

CACHE = "-w lin-kv --node-count 1 --time-limit 5 --rate 10 --concurrency 4 --thread-schedule fifo"

# Program, bug, options of a sweep, its seed; the sentence, and the experiment.
ROWS = [
    ("cpp-txn-2pl", "frees-early", "-w txn-list-append --node-count 3 --time-limit 2 --rate 15", 3,
     Message("answered-txn-ok-before"), Message("reaches-lin-kv-once")),
    ("cpp-disk-kv", "forgets-directory", "-w lin-kv --node-count 1 --time-limit 5 --nemesis kill,power --crash-at call", 7,
     Message("power-failure-lost-renaming"), Message("if-power-failure-takes")),
    ("cpp-block-ids", "saves-later", "-w unique-ids --node-count 5 --time-limit 3 --rate 30 --fixed --faults kill.jsonl --rpc-timeout 0.1", 1,
     Message("killed-after-answered-generate"), Message("if-kill-comes-later")),
]


def unwrapped(text: str) -> str:
    """Joins the lines of each paragraph."""
    return re.sub(r"(?<=\S)\n(?=\S)", " ", text)


class Cause(runs.RunsTestCase):
    def fail_once(self, program: str, bug: str, options: str, seed: int) -> None:
        self.gyre("sweep", *options.split(), "--seeds", f"{seed}-{seed}", "--bin", runs.built(program), "--", "--bug", bug, status=1)

    def answer(self, *words: str, label: str = "Observed") -> tuple[str, str, str]:
        """The sentence, the evidence and the whole output."""
        out = self.gyre("bisect", *words, "--time-budget", "200", status=0, timeout=300).out
        said = re.search(rf"\n\n{label}: (.*(?:\n     .*)*)\n\n     (.*(?:\n     .*)*)\n\n", out)
        self.assertTrue(said, out)
        return " ".join(said[1].split()), " ".join(said[2].split()), out

    @runs.long
    def test_it_is_named_and_the_run_passes_without_it(self) -> None:
        self.write("kill.jsonl", '{"at": "90ms", "f": "kill", "nodes": ["n3"], "for": "1s"}')
        for program, bug, options, seed, sentence, experiment in runs.sample(ROWS, 3):
            with self.subTest(bug):
                self.fail_once(program, bug, options, seed)
                why, evidence, out = self.answer(label="Why")
                sentence.assert_in(why)
                experiment.assert_in(evidence)
                self.assertIn(f"\n\n**Why:** {why}\n\n{evidence}\n\n", unwrapped(self.gyre("explain", status=0).out))
                passing = re.search(r" diff \S+ (\S+)\n", out)[1]
                again = self.gyre("replay", passing, "--strict").out
                Message("reproduced-digest").assert_in(again)
                # With so few operations it may be that none of a kind succeeds.
                self.assertRegex(again, r"\nVALID  |\nUNKNOWN  \S+\n\n.*:\n  no-success: ")

    @runs.long
    def test_it_stays_with_one_of_two_failures_whatever_the_number_of_jobs(self) -> None:
        self.fail_once("cpp-cached-kv", "keeps-late-reads", CACHE, 53)
        self.assertRegex(self.gyre("explain").out, r"^# Key 0 ")
        why, evidence, out = self.answer("--jobs", "1")
        self.assertEqual(self.answer("--jobs", "3")[:2], (why, evidence))
        self.assertEqual(why, Message("got-read-ok-value"))
        Message("failure-gone-though-run").assert_in(evidence)
        story = self.gyre("explain").out
        Message("key-become").assert_in(story)
        self.assertRegex(story, r'\* lin-kv -> n0.*\s+\{"type":"read_ok","value":2,')
        self.assertNotIn("Key 1", self.gyre("explain", re.search(r" diff \S+ (\S+)\n", out)[1]).out)

        # A search without time keeps the answer that is there.
        self.gyre("bisect", "--time-budget", "0.001")
        self.assertIn(why, unwrapped(self.gyre("explain").out))

        self.write("store/latest/cause.json", json.dumps({"format": 1, "blame": {"event": {"time": "noon"}}}))
        Message("cause-json-cannot-read").assert_in(self.gyre("explain", status=254).err)
        self.assertEqual(self.answer()[0], why)

    @runs.long
    def test_a_seed_file_gets_a_stored_run_with_the_answer(self) -> None:
        self.fail_once("cpp-cached-kv", "keeps-late-reads", CACHE, 53)
        self.gyre("save", "store/latest", "kept.json", status=0)
        why, _, out = self.answer("kept.json")
        self.assertFalse(os.path.exists(self.path("store/latest/cause.json")))
        self.assertIn(why, unwrapped(self.gyre("explain", re.search(r" explain (\S+)\n", out)[1]).out))

    @runs.long
    def test_nothing_is_blamed_where_it_always_fails(self) -> None:
        self.gyre("test", "-w", "broadcast", "--bin", runs.built("cpp-broadcast-no-gossip"), "--node-count", "2", "--rate", "10",
                  "--time-limit", "2", "--seed", "1", status=1)
        out = self.gyre("bisect").out
        Message("when-ordinary-operation-failure").assert_in(out)
        self.assertNotIn("Why:", out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
