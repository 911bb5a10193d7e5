#!/usr/bin/env python3
"""Demo nodes under partitions, loss and latency: the right ones stay valid, each wrong one is convicted of its own fault.

The quick version sweeps two seeds of the right ones, and those of the wrong ones until the first conviction; in Python,
which is slower than C++ and no wiser, only what C++ does not have. With --all: 20 seeds of the right ones, and three
convictions of each wrong one; fewer in Python.
"""

import json
import unittest

import runs
from golden import Message

# Workload, program.
RIGHT = [
    ("broadcast", "broadcast"),
    ("g-counter", "g-counter"),
    ("g-counter", "seq-kv-counter"),
    ("g-set", "g-set"),
    ("lin-kv", "lin-kv-proxy"),
    ("lin-kv", "raft"),
    ("pn-counter", "pn-counter"),
    ("pn-counter", "seq-kv-counter"),
    ("unique-ids", "unique-ids"),
]

# Workload, program, its --bug, what it is convicted of.
WRONG = [
    ("broadcast", "broadcast-flood", None, "lost"),
    ("broadcast", "broadcast-no-gossip", None, "lost"),
    ("g-counter", "g-counter", "double-counts", "wrong-final-read"),
    ("g-counter", "g-counter", "overwrites", "wrong-final-read"),
    ("g-set", "g-set", "gossips-once", "lost"),
    ("g-set", "g-set", "overwrites", "lost"),
    ("lin-kv", "lin-kv-proxy", "reads-seq-kv", "nonlinearizable"),
    ("lin-kv", "lin-kv-proxy", "writes-again", "nonlinearizable"),
    ("lin-kv", "raft", "commits-without-majority", "nonlinearizable"),
    ("lin-kv", "raft", "elects-outdated", "nonlinearizable"),
    ("lin-kv", "raft", "leader-reads-locally", "nonlinearizable"),
    ("lin-kv", "raft", "reads-locally", "nonlinearizable"),
    ("lin-kv", "raft", "truncates-committed", "nonlinearizable"),
    ("lin-kv", "raft", "votes-twice", "nonlinearizable"),
    ("pn-counter", "pn-counter", "double-counts", "wrong-final-read"),
    ("pn-counter", "pn-counter", "overwrites", "wrong-final-read"),
    ("pn-counter", "seq-kv-counter", "double-counts", "wrong-final-read"),
    ("pn-counter", "seq-kv-counter", "reads-stale", "wrong-final-read"),
]
RIGHT_IN_PYTHON_ONLY = [("bank", "bank"), ("lock", "primary-lock"), ("queue", "primary-queue")]
WRONG_IN_PYTHON_ONLY = [
    ("bank", "bank", "two-steps", "wrong-total"),
    ("lock", "primary-lock", "lock-each", "old-token"),
    ("queue", "primary-queue", "answers-early", "reordered"),
    ("queue", "primary-queue", "asks-again", "duplicated"),
    ("queue", "primary-queue", "queue-each", "reordered"),
    ("unique-ids", "unique-ids-wrong", None, "duplicated"),
]

# Program, its options.
KAFKA_RIGHT = [
    ("kafka", ("--node-count", "1")),
    ("kafka-lin-kv", ()),
]
# Program, its options, its --bug, what it is convicted of.
KAFKA_WRONG = [
    ("kafka", ("--node-count", "1"), "commits-ahead", "lost-write"),
    ("kafka", ("--node-count", "1"), "loses-messages", "lost-write"),
    ("kafka", ("--node-count", "1"), "reorders-messages", "int-nonmonotonic-poll"),
    ("kafka", ("--node-count", "1"), "skips-messages", "poll-skip"),
    ("kafka", ("--node-count", "1"), "stores-twice", "duplicate"),
    ("kafka-lin-kv", (), "acknowledges-early", "inconsistent-offsets"),
    ("kafka-lin-kv", (), "appends-again", "duplicate"),
]

FIRST = (*runs.FIRST_FAILURE, "--doublecheck-ratio", "0")
FEW = ("--stop-after", "3")


def cpp(name):
    return runs.built(f"cpp-{name}")


def python(name):
    return runs.node(f"python/{name}.py")


class Nodes(runs.RunsTestCase):
    def sweep(self, workload, program, seeds, *words, status):
        # A machine that is busy with other tests may let a node wait for long; that is not what is tested here.
        done = self.gyre("sweep", "-w", workload, "--bin", program, "--seeds", seeds, "--keep", "1", "--out", "out.jsonl",
                         "--step-wall-limit", "60", *runs.CUT, *words, status=status, timeout=3600)
        return done, [json.loads(line) for line in self.read("out.jsonl").splitlines()]

    def right(self, rows, find, seeds):
        for workload, program in rows:
            with self.subTest(f"{workload} {program}"):
                done, _ = self.sweep(workload, find(program), seeds, status=0)
                Message("seed-valid-run-twice-2").assert_in(done.out)
                self.assertRegex(done.out, runs.ONLY_SUMMARY)

    def wrong(self, rows, find, seeds, *words):
        for workload, program, bug, anomaly, *options in rows:
            with self.subTest(f"{workload} {program} {bug}"):
                arguments = () if bug is None else ("--", "--bug", bug)
                done, outcomes = self.sweep(workload, find(program), seeds, *options, *words, *arguments, status=1)
                convicted = [outcome for outcome in outcomes if outcome["valid"] is not True]
                # Of its own fault, and not for a crash or an answer that cannot be understood.
                for outcome in convicted:
                    self.assertEqual((outcome["anomaly"], outcome["reason"]), (anomaly, "completed"), str(outcome))
                store = next(outcome["store"] for outcome in convicted if outcome["store"])
                self.assertEqual(json.loads(self.read(f"{store}/results.json"))["findings"], [], str(done))

    @runs.slow
    def test_right_in_cpp(self):
        self.right(RIGHT, cpp, "1-20" if runs.ALL else "1-2")

    @runs.long
    def test_right_in_python(self):
        self.right((RIGHT if runs.ALL else []) + RIGHT_IN_PYTHON_ONLY, python, "1-5" if runs.ALL else "1-1")

    @runs.slow
    def test_wrong_in_cpp(self):
        self.wrong(WRONG, cpp, "1-200", *(FEW if runs.ALL else FIRST))

    @runs.long
    def test_wrong_in_python(self):
        self.wrong((WRONG if runs.ALL else []) + WRONG_IN_PYTHON_ONLY, python, "1-200", *FIRST)

    def kafka_right(self, find, seeds):
        for program, options in KAFKA_RIGHT:
            with self.subTest(f"kafka {program}"):
                done, _ = self.sweep("kafka", find(program), seeds, *options, status=0)
                Message("seed-valid-run-twice-2").assert_in(done.out)
                self.assertRegex(done.out, runs.ONLY_SUMMARY)

    def kafka_wrong(self, find, *words):
        rows = [("kafka", program, bug, anomaly, *options) for program, options, bug, anomaly in KAFKA_WRONG]
        self.wrong(rows, find, "1-200", *words)

    @runs.wide
    def test_kafka_in_cpp(self):
        self.kafka_right(cpp, "1-20" if runs.ALL else "1-2")
        self.kafka_wrong(cpp, *(FEW if runs.ALL else FIRST))

    @runs.wide
    def test_kafka_in_python(self):
        self.kafka_right(python, "1-5")
        self.kafka_wrong(python, *FIRST)


if __name__ == "__main__":
    unittest.main(verbosity=2)
