#!/usr/bin/env python3
"""Demo nodes of transactions: each is right for the model that its comment names, and convicted, of that anomaly and no
other, at the stronger one.

The quick version takes one seed of the right ones, and sweeps the wrong ones until the first conviction, in C++ alone. With
--all: 20 seeds of the right ones, also where a wrong one is right for a weaker model, and three convictions of each wrong
one; fewer in Python, which is slower and no wiser.
"""

import json
import unittest

import runs
from golden import Message

LISTS, REGISTERS = "txn-list-append", "txn-rw-register"
NEAR = ("--rate", "100", "--time-limit", "5")
FAR = (*NEAR, "--latency", "10", "--latency-dist", "exponential")
SLOW = ("--rate", "50", "--time-limit", "10")
FORKS = ("--rate", "400", "--time-limit", "3", "--latency", "20", "--latency-dist", "exponential",
         "--key-dist", "uniform", "--key-count", "6", "--max-txn-length", "2")
CUT = (*FAR, "--nemesis", "partition", "--nemesis-interval", "2", "--availability", "total")

# Program, workload, options, model.
RIGHT = [
    ("txn-2pl", LISTS, NEAR, "strict-serializable"),
    ("txn-2pl", REGISTERS, NEAR, "strict-serializable"),
    ("txn-local", LISTS, (*NEAR, "--nodes", "n1"), "strict-serializable"),
    ("txn-lww", REGISTERS, CUT, "read-committed"),
    ("txn-occ", LISTS, NEAR, "strict-serializable"),
    ("txn-occ", REGISTERS, NEAR, "strict-serializable"),
    ("txn-replicas", REGISTERS, FORKS, "serializable"),
    ("txn-root", LISTS, SLOW, "strict-serializable"),
    ("txn-thunks", LISTS, SLOW, "strict-serializable"),
]

# Program, its --bug, workload, options, model that convicts it, of what, and model that it is right for.
WRONG = [
    ("txn-2pl", "lost-update", REGISTERS, NEAR, "cursor-stability", "lost-update", "read-committed"),
    ("txn-local", None, REGISTERS, NEAR, "cursor-stability", "lost-update", "read-committed"),
    ("txn-lww", None, REGISTERS, FAR, "cursor-stability", "lost-update", "read-committed"),
    ("txn-lww", "dirty-read", REGISTERS, FAR, "read-committed", "G1a", "read-uncommitted"),
    ("txn-occ", "dirty-read", REGISTERS, NEAR, "read-committed", "G1a", "read-uncommitted"),
    ("txn-occ", "lost-update", REGISTERS, NEAR, "cursor-stability", "lost-update", "read-committed"),
    ("txn-occ", "non-repeatable-read", LISTS, NEAR, "read-atomic", "internal", "read-committed"),
    ("txn-occ", "write-skew", LISTS, NEAR, "serializable", "G2-item", "snapshot-isolation"),
    ("txn-replicas", None, LISTS, FAR, "strong-snapshot-isolation", "G-single-item-realtime", "serializable"),
    ("txn-replicas", "fractured-read", LISTS, FORKS, "consistent-view", "G-single-item", "read-committed"),
    ("txn-replicas", "long-fork", LISTS, FORKS, "snapshot-isolation", "G-nonadjacent-item", "update-serializable"),
    ("txn-root", "stale-snapshot", LISTS, SLOW, "strict-serializable", "G-single-item-realtime", "serializable"),
]

FIRST = (*runs.FIRST_FAILURE, "--doublecheck-ratio", "0")


def cpp(name):
    return runs.built(f"cpp-{name}")


def python(name):
    return runs.node(f"python/{name}.py")


class TxnNodes(runs.RunsTestCase):
    def sweep(self, program, workload, options, model, seeds, bug, *words, status):
        arguments = () if bug is None else ("--", "--bug", bug)
        return self.gyre("sweep", "-w", workload, "--bin", program, "--seeds", f"1-{seeds}", "--fixed", "--out", "out.jsonl",
                         *options, "--consistency-models", model, *words, *arguments, status=status, timeout=3600)

    def test_final_reads_detect_a_loss_that_no_other_read_can_see(self):
        self.write("kill.jsonl", '{"at": "1s", "f": "kill", "nodes": ["n0"]}\n')
        for workload in LISTS, REGISTERS:
            options = ("test", "-w", workload, "--bin", cpp("txn-local"), "--node-count", 1, "--seed", 1, "--time-limit", 2)
            self.gyre(*options, status=0)
            history = self.history()
            written = {key for op in history for f, key, _ in op["value"] if f != "r"}
            self.assertEqual(sorted(op["value"][0][1] for op in history if op.get("final") and op["type"] == "ok"), sorted(written))
            self.gyre(*options, "--faults", "kill.jsonl", status=1)

    def right(self, find, seeds):
        for program, workload, options, model in RIGHT:
            with self.subTest(f"{program} {workload} {model}"):
                done = self.sweep(find(program), workload, options, model, seeds, None, status=0)
                Message("seed-valid-run-twice-2").assert_in(done.out)
                self.assertRegex(done.out, runs.ONLY_SUMMARY)

    def wrong(self, find, seeds, *words):
        for program, bug, workload, options, strong, anomaly, weak in WRONG:
            with self.subTest(f"{program} {bug}"):
                self.sweep(find(program), workload, options, strong, 200, bug, "--keep", "200", *words, status=1)
                outcomes = [json.loads(line) for line in self.read("out.jsonl").splitlines()]
                for outcome in outcomes:
                    if outcome["valid"] is not True:
                        self.convicted_of(anomaly, outcome)
                if seeds > 0:
                    self.sweep(find(program), workload, options, weak, seeds, bug, status=0)

    def convicted_of(self, anomaly, outcome):
        results = json.loads(self.read(f"{outcome['store']}/results.json"))
        told = (outcome["valid"], outcome["reason"], results["workload"]["anomaly-types"], results["findings"])
        self.assertEqual(told, (False, "completed", [anomaly], []), str(outcome))

    @runs.long
    def test_right_in_cpp(self):
        self.right(cpp, 20 if runs.ALL else 1)

    @runs.wide
    def test_right_in_python(self):
        self.right(python, 5)

    @runs.long
    def test_wrong_in_cpp(self):
        self.wrong(cpp, 20 if runs.ALL else 0, *(("--stop-after", "3") if runs.ALL else FIRST))

    @runs.wide
    def test_wrong_in_python(self):
        self.wrong(python, 4, *FIRST)


if __name__ == "__main__":
    unittest.main(verbosity=2)
