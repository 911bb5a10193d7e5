#!/usr/bin/env python3
"""Faults that react to the system: they replay exactly, leave the system time to work, and follow its leader."""

import json
import os
import unittest

import runs
from golden import Message

ALL_KINDS = "clock,kill,lag,partition,pause,reset,restart,slow"
RAFT = ("-w", "lin-kv", "--node-count", 3, "--rate", 20, "--time-limit", 15)


class Episodes(runs.RunsTestCase):
    def raft(self, seed, *options, bug=(), status=0):
        done = self.gyre("test", *RAFT, "--bin", runs.built("cpp-durable-raft"), "--seed", seed, *options, "--", *bug, status=status)
        return done, json.loads(self.read("store/latest/run.json"))["config"]["faults"]

    @runs.long
    def test_a_replay_of_the_stored_faults_has_the_same_digest(self):
        for seed in range(1, 6):
            with self.subTest(seed):
                done, faults = self.raft(seed, "--nemesis", ALL_KINDS)
                planned = 0 if seed == 4 else 2
                self.assertTrue(1 <= len(set([fault["f"] for fault in faults if "kind" in fault][planned:])) <= 3, faults)
                again = self.gyre("replay", "--strict", status=0)
                self.assertEqual(again.digest(), done.digest())
                self.assertEqual(again.out.splitlines()[1], done.out.splitlines()[1], "the command must repeat the run")

    def test_partitions_can_target_the_leader(self):
        self.gyre("test", "-w", "unique-ids", "--bin", os.path.join(runs.HERE, "fragile_node.py"), "--node-count", 3, "--seed", 1,
                  "--nemesis", "partition", "--partition-kinds", "one", "--nemesis-schedule", "episodes", "--time-limit", 20,
                  "--fault-targets", "leaders,minority", "--", "n2-leads", status=0)
        faults = json.loads(self.read("store/latest/run.json"))["config"]["faults"]
        cut_off = [sorted(fault["grudge"]["n2"]) for fault in faults if "grudge" in fault]
        self.assertGreater(len(cut_off), 2)
        self.assertEqual(cut_off, [["n0", "n1"]] * len(cut_off))

    def test_a_minority_is_one_node_at_a_time(self):
        _, faults = self.raft(1, "--nemesis", "kill,pause", "--fault-targets", "minority")
        self.assertGreater(len(faults), 5)
        self.assertEqual([len(fault.get("nodes", [])) for fault in faults], [1, 0] * (len(faults) // 2) + [1] * (len(faults) % 2))
        story = "".join("." if op["type"] == "ok" else {"kill": "<", "pause": "<", "start": ">", "resume": ">"}.get(op["f"], "")
                        for op in self.history())
        self.assertNotIn("><", story, "an operation must succeed between two episodes")

    def test_episodes_leave_the_system_time_to_work(self):
        def sweep(*options):
            done = self.gyre("sweep", "-w", "echo", "--bin", runs.built("cpp-echo"), "--node-count", 1, "--nemesis", "kill", "--fixed",
                             "--rate", 50, "--time-limit", 20, "--seeds", "1-6", "--exercised", "seen.json", *options, status=0)
            [echo] = json.loads(self.read("seen.json"))["operations"]
            return done, echo["ok"] / (echo["ok"] + echo["failed"] + echo["unknown"])

        self.assertGreater(sweep("--nemesis-schedule", "episodes")[1], 0.45)
        self.write("down.jsonl", '{"at": "1s", "f": "kill", "nodes": ["n0"], "for": "18s"}\n')
        done, share = sweep("--nemesis-schedule", "episodes", "--faults", "down.jsonl")
        self.assertIn(f"Warning: {int(100 - 100 * share)}% of the echo operations failed or timed out", done.out)
        done, _ = sweep("--nemesis-interval", 0.3, "--rpc-timeout", 0.02)
        self.assertRegex(done.out, r"Remove\s+--nemesis-interval")

    def test_a_request_to_a_dead_node_fails_at_once(self):
        self.raft(1, "--nemesis", "kill", "--nemesis-schedule", "episodes")
        refused = [op for op in self.history() if op.get("error") == "connection-refused"]
        self.assertEqual({op["type"] for op in refused}, {"fail"})
        self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--nemesis", "kill", "--nemesis-schedule", "episodes",
                  "--time-limit", 10, "--seed", 1, status=0)
        self.assertIn("connection-refused", [op.get("error") for op in self.history()])

    @runs.slow
    def test_a_failure_shrinks_to_plain_faults(self):
        self.gyre("sweep", *RAFT, "--bin", runs.built("cpp-raft"), "--nemesis", "partition", "--nemesis-schedule", "episodes",
                  "--seeds", "1-20", *runs.FIRST_FAILURE, "--", "--bug", "leader-reads-locally", status=1)
        before = json.loads(self.read("store/latest/run.json"))["config"]["faults"]
        self.gyre("shrink", "--time-budget", 600, status=1, timeout=700)
        self.assertLess(len(json.loads(self.read("store/latest/run.json"))["config"]["faults"]), len(before))
        self.gyre("replay", "--strict", status=1)

    def test_options_that_contradict_each_other(self):
        for message, options in ((Message("episodes-interval"), "--nemesis-schedule episodes --nemesis-interval 2"),
                              (Message("minority-timetable"), "--fault-targets minority --nemesis-interval 2"),
                              (Message("repeat-without-client"), "--repeat-client")):
            done = self.gyre("test", "-w", "echo", "--bin", "/bin/cat", "--nemesis", "kill", *options.split(), status=254)
            self.assertEqual(done.err, message)


if __name__ == "__main__":
    unittest.main()
