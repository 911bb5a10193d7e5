#!/usr/bin/env python3
"""Bisecting: of runs that fail, the one decision that makes them fail; and two runs side by side."""

import os
import re
import unittest

import runs

ROOT = os.path.dirname(os.path.dirname(runs.HERE))


class Bisect(runs.RunsTestCase):
    def shrunk(self, workload, program, bug, options):
        """A small failing run, as store/latest."""
        self.gyre("shrink", self.convict(workload, program, bug, options), "--time-budget", "120", status=1, timeout=200)

    def test_a_decision_where_there_is_no_cause_to_name(self):
        # It fails whatever the nodes say to each other; without the addition there is nothing to count twice.
        self.shrunk("pn-counter", "cpp-pn-counter", "double-counts", runs.CUT)
        done = self.gyre("bisect", "store/latest", "--time-budget", "120", status=0, timeout=200)
        self.assertNotIn("Why:", done.out)
        self.assertRegex(done.out, r"\nThis decides:    process \d+ at n\d add -?\d+\n  fails:   invoked\n  passes:  not invoked\n"
                                   r"(Without it no operation is left that could show the failure\.\n)?"
                                   r"Of reruns with fresh randomness after it \d+ of 20 fail, otherwise \d+ of "
                                   r"20\.\nThe two runs differ in this decision alone\.\n")
        self.check_the_run_that_passes(done)

    @runs.wide
    def test_the_cause_of_a_shrunk_run(self):
        for workload, program, bug, why in (
                ("broadcast", "cpp-broadcast-flood", None, r"n\d sent broadcast \(message \d+\) to n\d at \S+ s\. It was lost"),
                ("lin-kv", "cpp-lin-kv-proxy", "reads-seq-kv", r"seq-kv answered .* from an old state")):
            with self.subTest(program):
                self.shrunk(workload, program, bug, runs.CUT)
                done = self.gyre("bisect", "store/latest", "--time-budget", "120", status=0, timeout=200)
                self.assertRegex(done.out, rf"\nWhy: {why}")
                self.check_the_run_that_passes(done)

    def check_the_run_that_passes(self, done):
        self.assertRegex(done.out, r"\nVisible from     \S+s on: process \d+ (cas|read) ")
        passing = re.search(r"\nThe run that passes: (\S+)\n", done.out).group(1)
        # It does pass, and again; and gyre diff tells the decision, and the verdicts. With so few operations it may
        # be that none of a kind succeeds.
        self.assertIn("\nReproduced: digest ", self.gyre("replay", passing, "--strict").out)
        both = self.gyre("diff", "store/latest", passing, status=1)
        self.assertRegex(both.out, r"\nVerdicts:\n  first   invalid \(\S+\): .*\n  second  (valid|(invalid|unknown) "
                                   r"\(no-success\): .*)\n$")

    @runs.wide
    def test_a_second_vote(self):
        """A node votes twice in term 2. That is named, and none of the many messages before it."""
        if not os.path.samefile(os.path.join(ROOT, "build"), os.environ.get("GYRE_BUILD", "build")):
            self.skipTest("seeds/ names programs in build/, and this is another build directory")
        store = self.path("store")
        for words in (("replay", "seeds/rare-cpp-durable-raft-forgets-vote.json"),
                      ("bisect", f"{store}/latest", "--time-budget", "120")):
            done = runs.subprocess.run([runs.GYRE, *words, "--store", store], cwd=ROOT, capture_output=True, text=True,
                                       timeout=200, check=False)
        self.assertRegex(done.stdout, r"\nWhy: n2 sent vote \(term 2, granted true\) to n1 at \S+ s, and, after its restart "
                                      r"at \S+ s, also to n0 at 3\.4\d* s\.\n")

    def test_it_fails_whatever_is_decided(self):
        self.gyre("test", "-w", "echo", "--bin", runs.node("bad/init-error.py"), "--seed", "1", "--node-count", "1",
                  "--time-limit", "1", status=1)
        done = self.gyre("bisect", "store/latest", status=2)
        self.assertIn("\nNo decision was found that makes the run pass: it fails before any operation and fault.\n", done.out)

    def test_it_is_visible_from_the_read_on_after_which_none_returns_it(self):
        # Messages take 200 ms, so that most reads miss what is only under way.
        self.gyre("test", "-w", "broadcast", "--bin", runs.built("cpp-broadcast-flood"), "--seed", "10", "--time-limit", "4",
                  "--rate", "30", "--latency", "200", "--p-loss", "0.004", status=1)
        done = self.gyre("bisect", "store/latest", "--time-budget", "1")
        element = int(re.search(r"^lost: Element (\d+) was ", done.out).group(1))
        visible = re.search(r"\nVisible from     (\S+)s on: process \d+ read ", done.out).group(1)
        history = self.history()
        invoked, reads = {}, []  # where a read was invoked, where it ended, whether it has the element
        for op in history:
            if op["f"] == "read" and op["type"] == "invoke":
                invoked[op["process"]] = op["index"]
            elif op["f"] == "read" and op["type"] == "ok":
                reads.append((invoked[op["process"]], op["index"], element in op["value"]))
        added = next(op["index"] for op in history
                     if op["type"] == "ok" and op["f"] == "broadcast" and op["value"] == element)
        after = max([begin for begin, _, present in reads if present] + [added])
        first = min(end for begin, end, _ in reads if begin > after)
        self.assertEqual(round(float(visible) * 1e9), history[first]["time"])

    def test_what_does_not_fail(self):
        self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--seed", "1", "--time-limit", "1", status=0)
        refused = self.gyre("bisect", "store/latest", status=254)
        self.assertEqual(refused.err, "gyre: The run is valid; bisect needs an invalid run.\n")

    def test_a_crash(self):
        self.gyre("test", "-w", "echo", "--bin", runs.node("bad/killed.py"), "--seed", "1", "--time-limit", "3", status=1)
        done = self.gyre("bisect", "store/latest", "--time-budget", "5")
        self.assertRegex(done.out, r"\nVisible from     \S+s on: n\d signal\n")


class Diff(runs.RunsTestCase):
    FLOOD = ("test", "-w", "broadcast", "--seed", "7", "--time-limit", "2", "--rate", "20", "--latency", "10")

    def test_messages_lost(self):
        self.gyre(*self.FLOOD, "--store", "a", "--bin", runs.built("cpp-broadcast"), status=0)
        self.gyre(*self.FLOOD, "--store", "b", "--bin", runs.built("cpp-broadcast"), "--p-loss", "0.02", status=0)
        both = self.gyre("diff", "a/latest", "b/latest", status=1)
        self.assertRegex(both.out, r'^They are configured differently:\n  p-loss: "0" and "0\.02"\n\nThe first decision '
                                   r"that differs, after \d+ equal ones, is a (delay|loss) at \S+s, key [0-9a-f]{16}\n"
                                   r" +\S+s  send +n\d -> n\d .*\n  first   arrives after \S+s\n  second  is lost\n\n"
                                   r"They diverge at record \d+ of the journal\. The first run continues:\n")
        self.assertIn("\nVerdicts:\n  first   valid\n  second  valid\n", both.out)

    def test_clients_saw_something_else(self):
        self.gyre(*self.FLOOD, "--store", "a", "--bin", runs.built("cpp-broadcast"), status=0)
        self.gyre(*self.FLOOD, "--seed", "8", "--store", "b", "--bin", runs.built("cpp-broadcast"), status=0)
        both = self.gyre("diff", "a/latest", "b/latest", status=1)
        self.assertRegex(both.out, r"\nClients saw the same up to entry \d+ of the history\. Then in the first:\n"
                                   r"  \S+s  \d  :\w+  :(broadcast|read)  ")

    def test_the_same(self):
        for store in ("a", "b"):
            self.gyre(*self.FLOOD, "--store", store, "--bin", runs.built("cpp-broadcast"), status=0)
        self.assertEqual(self.gyre("diff", "a/latest", "b/latest", status=0).out, "The two runs did the same.\n")

    def test_bad_input(self):
        self.assertEqual(self.gyre("diff", "x", status=254).err,
                         "gyre: Which runs? Name two directories of the store: gyre diff store/latest store/echo/...\n")
        self.assertEqual(self.gyre("diff", "/nonexistent", "y", status=254).err,
                         "gyre: There is no stored run in /nonexistent: cannot open /nonexistent/run.json: No such file "
                         "or directory.\n")


if __name__ == "__main__":
    unittest.main(verbosity=2)
