#!/usr/bin/env python3
"""Bisecting: what a failure needs; and two runs side by side."""

import re
import unittest

import runs
from golden import Message

# It repeats an id if two requests are 100 to 300 ms apart.
TIMED_IDS = """#!/usr/bin/env -S python3 -S
import json, sys, time
last, count = None, 0
for message in map(json.loads, sys.stdin):
    if message["body"]["type"] == "generate":
        count += last is None or not 0.1 < time.time() - last < 0.3
        last = time.time()
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"], **({"id": count} if count else {})}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""


class Bisect(runs.RunsTestCase):
    def shrunk(self, workload, program, bug, options):
        """A small failing run, as store/latest."""
        self.gyre("shrink", self.convict(workload, program, bug, options), "--time-budget", "120", status=1, timeout=200)

    @runs.long
    def test_a_failure_that_needs_only_its_operations(self):
        # It fails whatever the nodes say to each other; without the addition there is nothing to count twice.
        self.shrunk("pn-counter", "cpp-pn-counter", "double-counts", runs.CUT)
        done = self.gyre("bisect", "store/latest", "--time-budget", "120", status=0, timeout=200)
        self.assertRegex(done.out, r"(?s)\n1\. .* adds .* certain.*\nFind the commit: gyre bisect \S+ --commits\n$")

    @runs.long
    def test_the_bounds_of_an_item(self):
        node = self.write("node.py", TIMED_IDS, 0o755)
        self.gyre("test", "-w", "unique-ids", "--bin", node, "--seed", 1, "--node-count", 1, "--time-limit", 2, "--rate", 10, "--latency", 1,
                  status=1)
        self.gyre("shrink", "--time-budget", 600, status=1)
        (bound,) = self.gyre("bisect", "--json", "--time-budget", 600, status=0).json()["bounds"]
        self.assertTrue(100e6 <= bound["min_ns"] <= 115e6 and 260e6 <= bound["max_ns"] <= 300e6, bound)

    @runs.wide
    def test_a_needed_item_of_a_shrunk_run(self):
        self.shrunk("broadcast", "cpp-broadcast-flood", None, runs.CUT)
        done = self.gyre("bisect", "store/latest", "--time-budget", "120", status=0, timeout=200)
        passing = re.search(r" diff \S+ (\S+)\n", done.out).group(1)
        # It does pass, and again; and gyre diff tells the decision, and the verdicts. With so few operations it may
        # be that none of a kind succeeds.
        Message("reproduced-digest").assert_in(self.gyre("replay", passing, "--strict").out)
        both = self.gyre("diff", "store/latest", passing, status=1)
        self.assertRegex(both.out, r":\n  first   invalid \(\S+\)\n(    .*\n)+  second  (valid\n|(invalid|unknown) "
                                   r"\(no-success\)\n(    .*\n)+)$")

    def test_it_fails_whatever_is_decided(self):
        self.gyre("test", "-w", "echo", "--bin", runs.node("bad/init-error.py"), "--seed", "1", "--node-count", "1",
                  "--time-limit", "1", status=1)
        done = self.gyre("bisect", "store/latest", status=2)
        Message("no-decision-found-makes").assert_in(done.out)

    def test_what_does_not_fail(self):
        self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--seed", "1", "--time-limit", "1", status=0)
        refused = self.gyre("bisect", "store/latest", status=254)
        self.assertEqual(refused.err, Message("run-valid-bisect-needs"))

    @runs.slow
    def test_a_crash(self):
        self.gyre("test", "-w", "echo", "--bin", runs.node("bad/killed.py"), "--seed", "1", "--time-limit", "3", status=1)
        done = self.gyre("bisect", "store/latest", "--time-budget", "600")
        self.assertRegex(done.out, r"^signal: n\d ")


class Diff(runs.RunsTestCase):
    FLOOD = ("test", "-w", "broadcast", "--seed", "7", "--time-limit", "2", "--rate", "20", "--latency", "10")

    def test_messages_lost(self):
        self.gyre(*self.FLOOD, "--store", "a", "--bin", runs.built("cpp-broadcast"), status=0)
        self.gyre(*self.FLOOD, "--store", "b", "--bin", runs.built("cpp-broadcast"), "--p-loss", "0.02", status=0)
        both = self.gyre("diff", "a/latest", "b/latest", status=1)
        Message("they-configured-differently-loss").assert_in(both.out)
        Message("verdicts-first-valid-second").assert_in(both.out)

    def test_clients_saw_something_else(self):
        self.gyre(*self.FLOOD, "--store", "a", "--bin", runs.built("cpp-broadcast"), status=0)
        self.gyre(*self.FLOOD, "--seed", "8", "--store", "b", "--bin", runs.built("cpp-broadcast"), status=0)
        both = self.gyre("diff", "a/latest", "b/latest", status=1)
        Message("clients-saw-same-up").assert_in(both.out)

    def test_one_history_is_the_start_of_the_other(self):
        for store, seconds in ("a", 1), ("b", 2):
            self.gyre("test", "-w", "echo", "--seed", 7, "--time-limit", seconds, "--store", store, "--bin", runs.built("cpp-echo"),
                      "--recover-within", 0, status=0)
        self.assertIn("\nFirst run:\n  (end)\n", self.gyre("diff", "a/latest", "b/latest", status=1).out)

    def test_the_same(self):
        for store in ("a", "b"):
            self.gyre(*self.FLOOD, "--store", store, "--bin", runs.built("cpp-broadcast"), status=0)
        self.assertEqual(self.gyre("diff", "a/latest", "b/latest", status=0).out, Message("two-runs-same"))

    def test_bad_input(self):
        self.assertEqual(self.gyre("diff", "x", status=254).err, Message("runs-name-two-directories"))
        self.assertEqual(self.gyre("diff", "/nonexistent", "y", status=254).err, Message("no-stored-run-nonexistent-2"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
