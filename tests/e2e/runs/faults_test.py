#!/usr/bin/env python3
"""Faults on whole runs: those of a file, and for each sort a node that is wrong under it alone."""

import json
import unittest

import runs
from golden import Message

IDS = ("-w", "unique-ids", "--bin", f"{runs.NODES}/python/clock-ids.py", "--rate", "200", "--time-limit", "10")
COUNTER = ("-w", "pn-counter", "--bin", f"{runs.NODES}/python/primary-counter.py", "--rate", "50", "--time-limit", "10")

SET = ("-w", "g-set", "--bin", f"{runs.NODES}/python/g-set-members.py", "--rate", "20", "--time-limit", "20")

# Program, fault, its --bug, what it is convicted of.
WRONG = [
    (IDS, ("--nemesis", "clock", "--nemesis-interval", "2"), "trusts-clock", "duplicated"),
    (COUNTER, ("--p-duplicate", "0.05"), "adds-twice", "wrong-final-read"),
    (COUNTER, ("--nemesis", "slow", "--nemesis-interval", "3"), "adds-twice", "wrong-final-read"),
    (COUNTER, ("--reorder", "0.05"), "trusts-order", "wrong-final-read"),
    (SET, ("--nemesis", "member"), "leaves-at-once", "lost"),
]

KILL = '{"at": 1000000000, "f": "kill", "kind": "one", "nodes": ["n1"]}\n'
START = '{"at": 2000000000, "f": "start", "files": "kept"}\n'
ECHO = ("-w", "echo", "--nodes", "n1,n2", "--time-limit", "4", "--rate", "20")

# An echo node; n2 says that it leads.
LEADER = """#!/usr/bin/python3
import json, sys
def send(dest, body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    name = message["dest"]
    send(message["src"], {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
    if body["type"] == "init" and name == "n2":
        send("c0", {"type": "leads"})
"""


class Faults(runs.RunsTestCase):
    @runs.slow
    def test_wrong_nodes_are_convicted_and_right_ones_are_not(self):
        for program, fault, bug, anomaly in WRONG:
            with self.subTest(bug=bug, fault=fault):
                sweep = ("sweep", *program, *fault, "--seeds", "1-10", *runs.FIRST_FAILURE, "--doublecheck-ratio", "0", "--fixed",
                         "--out", "out.jsonl")
                self.gyre(*sweep, "--", "--bug", bug, status=1)
                failed = next(run for run in map(json.loads, self.read("out.jsonl").splitlines()) if not run["valid"])
                self.assertEqual(failed["anomaly"], anomaly)
                seed = ("--seed", failed["seed"])
                self.assertIn("INVALID", self.gyre("replay", failed["store"], status=1).out)
                # The fault's work alone, and the mistake's.
                self.gyre("test", *program, *seed, "--", "--bug", bug, status=0)
                self.gyre("test", *program, *fault, *seed, "--doublecheck", status=0)

    def test_chance_lets_all_nodes_start(self):
        """Half of all messages are lost, but none before the test begins."""
        echo = ("-w", "echo", "--bin", f"{runs.HERE}/asks_in_init.py", "--time-limit", "1")
        self.gyre("test", *echo, "--seed", "1", "--p-loss", "0.5", "--p-duplicate", "0.5", status=0)

    def test_the_end_of_a_fault_that_never_began(self):
        """Searches leave out single faults, and so may people."""
        ends = ("join", "power-on", "reset-clock", "resume", "stop-disk-fault", "stop-lag", "stop-partition", "stop-slow")
        self.write("faults", "".join(f'{{"at": "1s", "f": "{end}"}}\n' for end in ends) + START)
        self.gyre("test", *ECHO, "--bin", runs.built("cpp-echo"), "--seed", "7", "--faults", "faults", status=0)

    def test_times_with_units(self):
        echo = ("test", *ECHO, "--bin", runs.built("cpp-echo"), "--seed", "7", "--faults", "faults")
        self.write("faults", KILL + START)
        digest = self.gyre(*echo, status=0).digest()
        self.write("faults", KILL.replace("1000000000", '"1s"') + START.replace("2000000000", '"2s"'))
        self.assertEqual(self.gyre(*echo, status=0).digest(), digest)

    def test_faults_of_a_file(self):
        self.write("faults", START + "\n" + KILL)
        echo = ("test", *ECHO, "--bin", runs.built("cpp-echo"), "--seed", "7", "--faults", "faults")
        done = self.gyre(*echo, status=0)
        self.assertEqual(self.planned(), [json.loads(KILL), json.loads(START)])
        happened = [op["value"] for op in self.history() if op["process"] == "nemesis"]
        healed_again = ["all", {}]  # before the recovery check
        self.assertEqual(happened, ["one", {"n1": "killed"}, "all", {"n1": "started"}, *healed_again])
        again = done.out.splitlines()[1].partition(": gyre ")[2].split()
        self.assertEqual(self.gyre(*again, status=0).digest(), done.digest())
        Message("reproduced-digest-3", digest=done.digest()).assert_in(
            self.gyre("replay", "store/latest", status=0).out)
        # With random ones around them.
        self.gyre(*echo, "--nemesis", "pause", "--nemesis-interval", "1", status=0)
        planned = self.planned()
        self.assertEqual([fault for fault in planned if fault["f"] in ("kill", "start")],
                         [json.loads(KILL), json.loads(START)])
        self.assertIn("pause", [fault["f"] for fault in planned])
        self.assertEqual(planned, sorted(planned, key=lambda fault: fault["at"]))

    def planned(self):
        return json.loads(self.read("store/latest/run.json"))["config"]["faults"]

    def test_leaders(self):
        program = self.write("node.py", LEADER, 0o755)
        self.gyre("test", *ECHO, "--bin", program, "--seed", "1", "--nemesis", "kill", "--nemesis-interval", "1",
                  "--fault-targets", "leaders", status=0)
        killed = [op["value"] for op in self.history() if op["process"] == "nemesis" and op["f"] == "kill"][1::2]
        self.assertIn({"n2": "killed"}, killed)
        self.assertLessEqual({json.dumps(value) for value in killed}, {"{}", '{"n2": "killed"}'})

    def test_wrong_files(self):
        wrong = [
            ("\n" + KILL.replace("n1", "n9"), Message("faults-faults-line-fault")),
            (KILL + "what", Message("faults-faults-line")),
            (KILL.replace("1000000000", "1"), Message("faults-faults-line-no")),
            (KILL.replace("}", ', "fils": "wiped"}'), Message("faults-faults-line-kill")),
            (KILL.replace("1000000000", "100000000000000000"),
             Message("fault-delay-message-more")),
        ]
        for text, error in wrong:
            self.write("faults", text)
            done = self.gyre("test", *ECHO, "--bin", runs.built("cpp-echo"), "--faults", "faults", status=254)
            error.assert_in(done.err)
        done = self.gyre("test", *ECHO, "--bin", runs.built("cpp-echo"), "--faults", "none", status=254)
        Message("faults-cannot").assert_in(done.err)

    def test_a_sweep_without_any_effect(self):
        self.write("faults", KILL.replace('["n1"]', "[]"))
        done = self.gyre("sweep", *ECHO, "--bin", runs.built("cpp-echo"), "--seeds", "1-2", "--faults", "faults", status=0)
        Message("no-fault-took-effect-2").assert_in(done.out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
