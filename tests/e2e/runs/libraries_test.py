#!/usr/bin/env python3
"""The libraries of nodes (workloads/sdk): requests to others within handlers, and messages that get lost."""

import unittest

import runs

# Workload, where its program is found, and its name. Those of C++ and Python are in nodes_test.py and txn_nodes_test.py.
PROGRAMS = [
    ("broadcast", runs.built, "java-broadcast"),
    ("broadcast", runs.built, "rust-broadcast"),
    ("broadcast", runs.node, "node/broadcast.js"),
    ("lin-kv", runs.built, "java-lin-kv-proxy"),
    ("lin-kv", runs.built, "rust-lin-kv-proxy"),
    ("lin-kv", runs.node, "node/lin-kv-proxy.js"),
    ("txn-list-append", runs.built, "cpp-txn-root"),
    ("txn-list-append", runs.node, "python/txn-root.py"),
]
LOSS = ("--latency", "10", "--p-loss", "0.1", "--time-limit", "5", "--rate", "50", "--seed", "1")


class Libraries(runs.RunsTestCase):
    @runs.long
    def test_programs_are_right(self):
        for workload, find, name in PROGRAMS:
            with self.subTest(name):
                done = self.gyre("test", "-w", workload, "--bin", find(name), *LOSS, status=0)
                self.assertIn("determinism exact", done.out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
