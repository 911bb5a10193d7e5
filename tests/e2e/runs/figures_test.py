#!/usr/bin/env python3
"""Maelstrom's figures in a sweep, their limits, and the tutorial's challenges."""

import json
import shutil
import unittest

import runs

TUTORIAL = f"{runs.ROOT}/docs/tutorial"
NODES = f"{runs.ROOT}/tests/programs/nodes/python"
FILE = """bin = "./node"
workload = "broadcast"
node-count = 3
time-limit = 2
rate = 20
latency = 10
at-most.msgs-per-op = 3
[default]
at-most.max-stable-latency = 300
"""
# For each challenge, a node that meets it and one that does not.
CHALLENGES = {
    "1": (f"{TUTORIAL}/01-echo/echo.py", f"{TUTORIAL}/01-echo/crash.py"),
    "2": (f"{NODES}/unique-ids.py", f"{TUTORIAL}/02-ids/named.py"),
    "3a": (f"{TUTORIAL}/03-broadcast/silent.py", f"{TUTORIAL}/01-echo/crash.py"),
    "3b": (f"{TUTORIAL}/03-broadcast/flood.py", f"{TUTORIAL}/03-broadcast/silent.py"),
    "3c": (f"{TUTORIAL}/06-partitions/retries.py", f"{TUTORIAL}/04-latency/hub.py"),
    "3d": (f"{TUTORIAL}/04-latency/hub.py", f"{TUTORIAL}/03-broadcast/flood.py"),
    "3e": (f"{TUTORIAL}/04-latency/hub.py", f"{TUTORIAL}/03-broadcast/flood.py"),
    "4": (f"{NODES}/g-counter.py", f"{NODES}/g-counter.py --bug double-counts"),
    "5a": (f"{NODES}/kafka.py", f"{NODES}/kafka.py --bug loses-messages"),
    "5b": (f"{NODES}/kafka-lin-kv.py", f"{NODES}/kafka-lin-kv.py --bug acknowledges-early"),
    "6a": (f"{NODES}/txn-lww.py", f"{TUTORIAL}/09-anomalies/store.py none"),
    "6b": (f"{NODES}/txn-lww.py", f"{TUTORIAL}/09-anomalies/store.py none"),
    "6c": (f"{NODES}/txn-lww.py", f"{NODES}/txn-lww.py --bug dirty-read"),
}


class Figures(runs.RunsTestCase):
    def use(self, node):
        shutil.copy(f"{TUTORIAL}/{node}", self.path("node"))

    def setUp(self):
        super().setUp()
        shutil.copy(f"{runs.ROOT}/workloads/sdk/python/node.py", self.scratch)
        self.use("04-latency/direct.py")
        self.write("gyre.toml", FILE)

    def test_a_sweep_has_the_figures_of_its_seeds(self):
        done = self.gyre("sweep", "default", "--seeds", "1-3", "--exercised", "out.json", status=0)
        results = {}
        for seed in "123":
            self.gyre("test", "--seed", seed, status=0)
            results[seed] = json.loads(self.read("store/latest/results.json"))
        values = {seed: each["net"]["servers"]["msgs-per-op"] for seed, each in results.items()}
        worst = max(values, key=values.get)
        figures = {each.pop("name"): each for each in json.loads(self.read("out.json"))["figures"]}
        self.assertEqual(figures["msgs-per-op"], {"median": sorted(values.values())[1], "worst": values[worst], "worst_seed": worst})
        self.assertEqual(figures["max-stable-latency"]["worst"], max(each["workload"]["stable-latencies"]["1"] for each in results.values()))
        self.assertEqual(figures["availability"]["worst"], 1)
        self.assertRegex(done.out, rf"msgs-per-op .*  {worst}\n")
        self.assertIn("--plots", done.out)

    def test_a_limit_needs_a_figure(self):
        self.assertIn("max-stable-latency", self.gyre("test", "--at-most", "latency=3", status=254).err)
        done = self.gyre("test", "default", "-w", "echo", "--bin", f"{TUTORIAL}/01-echo/echo.py", "--seed", 1, status=2)
        self.assertIn("has no max-stable-latency", " ".join(done.out.split()))

    @runs.long
    def test_a_run_above_its_limit_is_saved_whole_and_passes_after_a_fix(self):
        self.use("04-latency/hub.py")
        self.write("node", self.read("node").replace("every(0.25)", "every(0.5)"), 0o755)
        self.assertRegex(" ".join(self.gyre("sweep", status=1).out.split()), r"ax-stable-latency was \d+ ms, but the test allows at most 300 ms")
        self.gyre("replay", "seeds/", status=4)
        self.use("04-latency/direct.py")
        self.gyre("replay", "seeds/", status=0)

    @runs.long
    def test_a_shrunk_run_has_no_limits(self):
        self.write("gyre.toml", FILE.replace("max-stable-latency = 300", "msgs-per-op = 6"))
        self.use("03-broadcast/silent.py")
        self.assertIn("lost", self.gyre("sweep", status=1).out)
        # This node's heartbeats are within the limit only under the whole load.
        self.use("04-latency/direct.py")
        beat = '@node.every(1)\ndef beat():\n    for peer in node.peers:\n        node.send(peer, {"type": "beat"})\n'
        self.write("node", self.read("node").replace("node.run()", beat + 'node.on("beat")(lambda _: None)\nnode.run()'), 0o755)
        self.gyre("replay", "seeds/", status=0)

    @runs.wide
    def test_each_challenge_separates_a_solution_from_a_wrong_node(self):
        shutil.copy(f"{TUTORIAL}/12-challenges/gyre.toml", self.scratch)
        for name, nodes in CHALLENGES.items():
            for status, node in enumerate(nodes):
                with self.subTest(name=name, node=node):
                    program, *arguments = node.split()
                    self.gyre("test", name, "--seed", 1, "--bin", program, "--", *arguments, status=status, timeout=600)


if __name__ == "__main__":
    unittest.main()
