#!/usr/bin/env python3
"""Clusters of different programs, and clients that run in them."""

import json
import unittest

import runs
from golden import Message

FLOOD = ("-w", "broadcast", "--node-count", "3", "--time-limit", "3", "--rate", "20", "--latency", "10")

# Asks n1 over the protocol, then ends with the status of its argument.
CLIENT = """#!/usr/bin/env python3
import json, sys

print(json.dumps({"src": "probe", "dest": "n0", "body": {"type": "echo", "msg_id": 1, "echo": "from probe"}}), flush=True)
reply = json.loads(sys.stdin.readline())
print("got", reply["body"]["echo"], file=sys.stderr, flush=True)
sys.exit(int(sys.argv[1]))
"""


class Clusters(runs.RunsTestCase):
    def mixed(self):
        """A cluster in which n2 tells nobody what it learns."""
        return (*FLOOD, "--bin", runs.built("cpp-broadcast"), "--node", f"n2={runs.built('cpp-broadcast-no-gossip')}")

    def test_one_node_of_another_program(self):
        first = self.gyre("test", *self.mixed(), "--seed", "7", "--doublecheck", status=1)
        self.assertIn("determinism exact", first.out)
        config = json.loads(self.read("store/latest/run.json"))["config"]
        self.assertEqual((config["bin"], config["nodes"]), (runs.built("cpp-broadcast"), ["n0", "n1", "n2"]))
        self.assertEqual(config["programs"], {"n2": {"bin": runs.built("cpp-broadcast-no-gossip"), "args": []}})

        again = self.gyre("replay", "store/latest", "--strict", status=1)
        self.assertEqual(again.digest(), first.digest())
        self.gyre("save", "store/latest", "seed.json", status=0)
        Message("reproduced-digest-2").assert_in(self.gyre("replay", "seed.json", status=1).out)
        # The cluster is right where all run the same program.
        self.gyre("test", *FLOOD, "--bin", runs.built("cpp-broadcast"), "--seed", "7", status=0)

    @runs.long
    def test_sweep_and_shrink(self):
        self.gyre("sweep", *self.mixed(), "--seeds", "1-3", "--out", "out.jsonl", status=1)
        failed = next(o for o in map(json.loads, self.read("out.jsonl").splitlines()) if not o["valid"])
        shrunk = self.gyre("shrink", failed["store"], "--time-budget", "600", "--store", "small", status=1)
        self.assertIn("n2", shrunk.out)

    def test_faults_of_some_nodes(self):
        self.gyre("test", *FLOOD, "--bin", runs.built("cpp-broadcast"), "--nemesis", "pause", "--nemesis-interval", "0.2",
                  "--fault-targets", "n1,n2", "--seed", "1")
        faults = json.loads(self.read("store/latest/run.json"))["config"]["faults"]
        struck = {node for fault in faults for node in fault.get("nodes", [])}
        self.assertEqual(struck, {"n1", "n2"})

    def test_a_client_in_the_cluster(self):
        client = self.write("client.py", CLIENT, 0o755)
        run = ("test", "-w", "echo", "--node-count", "2", "--time-limit", "2", "--bin", runs.built("cpp-echo"), "--seed", "1")
        first = self.gyre(*run, "--client", f"probe={client} 0", "--doublecheck", status=0)
        self.assertEqual(self.read("store/latest/node-logs/probe.log"), "got from probe\n")
        self.assertEqual(self.gyre("replay", "store/latest", "--strict", status=0).digest(), first.digest())
        failed = self.gyre(*run, "--client", f"probe={client} 3", status=1)
        Message("probe-exit-failed-got").assert_in(failed.out)
        # No fault befalls it unless it is named.
        for targets, struck in ((), {"n0", "n1"}), (("--fault-targets", "probe"), {"probe"}):
            self.gyre(*run, "--client", f"probe={client} 0", "--nemesis", "pause", "--nemesis-interval", "0.1", *targets)
            faults = json.loads(self.read("store/latest/run.json"))["config"]["faults"]
            self.assertEqual({node for fault in faults for node in fault.get("nodes", [])}, struck)


if __name__ == "__main__":
    unittest.main()
