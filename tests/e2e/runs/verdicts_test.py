#!/usr/bin/env python3
"""Verdicts of demo nodes: the versions of broadcast that a learner goes through, and unique ids right and wrong."""

import unittest

import runs
from golden import Message

BROADCAST = ("test", "-w", "broadcast", "--seed", "1", "--time-limit", "3", "--rate", "20", "--latency", "10", "--bin")
UNIQUE_IDS = ("test", "-w", "unique-ids", "--seed", "1", "--time-limit", "2", "--rate", "20", "--bin")
LOSS = ("--p-loss", "0.2")
KILL = ("--nemesis", "kill", "--nemesis-interval", "1")
ALL_FAULTS = ("--nemesis", "partition,kill,pause", "--nemesis-interval", "1")
PARTITION = ("--nemesis", "partition", "--nemesis-interval", "1")
LOST = Message("lost-element-lost-process")

# Program, options, exit status, what is said first.
BROADCASTS = [
    ("no-gossip", (), 1, LOST),
    ("no-gossip", ("--nodes", "n1"), 0, None),
    ("flood", (), 0, None),
    ("flood", LOSS, 1, LOST),
    ("flood", PARTITION, 1, LOST),
    ("retry", LOSS, 0, None),
    ("retry", PARTITION, 0, None),
    ("retry", (*PARTITION, "--partition-kinds", "bridge,isolated-pair,one-way"), 0, None),
    ("retry", ("--topology", "line"), 0, None),
]
PROGRAMS = {
    "C++": {"no-gossip": "cpp-broadcast-no-gossip", "flood": "cpp-broadcast-flood", "retry": "cpp-broadcast"},
    "Python": {"no-gossip": "broadcast-no-gossip.py", "flood": "broadcast-flood.py", "retry": "broadcast.py"},
}


# A counter that is right, and after a second refuses to be read.
FORGETFUL = """#!/usr/bin/env python3
import json, sys, time
total = 0
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "init":
        node, start = request["node_id"], time.monotonic()
    elif request["type"] == "add":
        total += request["delta"]
    elif time.monotonic() < start + 1:
        body["value"] = total
    else:
        body.update(type="error", code=11, text="not now")
    print(json.dumps({"src": node, "dest": message["src"], "body": body}), flush=True)
"""

# A correct cluster. Each node hands its requests to n0, which replies by swapping src and dest.
REPLIES_FOR_ANOTHER = """#!/usr/bin/env python3
import json, sys
def say(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    message = json.loads(line)
    asked = message["body"].get("request", message)
    body = asked["body"]
    if message["dest"] == "n0" or body["type"] == "init":
        say(asked["dest"], asked["src"], {"type": body["type"] + "_ok", "echo": body.get("echo"), "in_reply_to": body["msg_id"]})
    else:
        say(message["dest"], "n0", {"type": "handed", "request": message})
"""


class Verdicts(runs.RunsTestCase):
    def check(self, words, status, first):
        done = self.gyre(*words, status=status)
        verdict = {0: "VALID", 1: "INVALID", 2: "UNKNOWN"}[status]
        self.assertRegex(done.out, rf"\n{verdict}  [\w-]+\n")
        if first is None:
            Message("look-first").assert_not_in(done.out)
        else:
            Message("look-first").assert_in(done.out)
            first.assert_in(done.report().split("\n\n")[0] + "\n")
        self.assertEqual(done.err, "")

    def broadcasts(self, language, find):
        for version, options, status, first in BROADCASTS:
            with self.subTest(f"{language} {version} {' '.join(options)}"):
                self.check((*BROADCAST, find(PROGRAMS[language][version]), *options), status, first)

    def test_broadcast_in_cpp(self):
        self.broadcasts("C++", runs.built)

    def test_broadcast_in_python(self):
        self.broadcasts("Python", lambda name: runs.node(f"python/{name}"))

    @runs.long
    def test_kills_and_pauses(self):
        durable = runs.node("python/broadcast-durable.py")
        in_memory = runs.built("cpp-broadcast")
        longer = ("--time-limit", "30", "--nemesis-interval", "4")  # than a client waits for a node that is down
        alone = ("--nodes", "n1", "--concurrency", "4", *longer)
        for program, options, status, first in [
                (durable, (*KILL, *alone), 0, None),
                (durable, (*KILL, *alone, "--restart-files", "wiped"), 1, LOST),
                (durable, (*ALL_FAULTS, "--nodes", "n1,n2,n3", *longer), 0, None),
                (in_memory, (*KILL, *alone), 1, LOST),
                (in_memory, ("--nemesis", "pause", "--nemesis-interval", "1"), 0, None)]:
            with self.subTest(f"{program} {options}"):
                self.check((*BROADCAST, program, *options, "--doublecheck"), status, first)
                faults = {op["f"] for op in self.history() if op["process"] == "nemesis"}
                self.assertTrue(faults & {"kill", "pause"}, faults)
                replayed = self.gyre("replay", "store/latest", status=status)
                Message("reproduced-digest").assert_in(replayed.out)

    def test_that_nothing_succeeded_is_no_violation(self):
        # Two nodes that do not hear each other for as long as the run lasts: neither gets a majority's votes.
        # Once that is over, a last read succeeds, but not for Maelstrom.
        cut = ("test", "-w", "lin-kv", "--seed", "2", "--nodes", "n1,n2", "--rate", "20", "--time-limit", "3",
               "--nemesis", "partition", "--partition-kinds", "one", "--nemesis-interval", "1000")
        for options, status in [((), 2), (("--parity", "maelstrom"), 1), (("--availability", "0.5"), 1)]:
            with self.subTest(options):
                self.check((*cut, *options, "--bin", runs.built("cpp-raft")), status,
                           Message("no-success-no-operation"))

    def test_that_nothing_was_read_at_the_end_is_no_pass(self):
        program = self.write("forgetful.py", FORGETFUL, 0o755)
        for parity in (("--recover-within", "0"), ("--parity", "maelstrom")):
            with self.subTest(parity):
                done = self.gyre("test", "-w", "g-counter", "--nodes", "n1", "--rate", "20", "--time-limit", "3", *parity,
                                 "--bin", program, status=2)
                Message("no-read-succeeded-end-3").assert_in(done.out)

    def test_a_reply_in_the_name_of_another_node(self):
        program = self.write("node.py", REPLIES_FOR_ANOTHER, 0o755)
        done = self.gyre("test", "-w", "echo", "--node-count", "2", "--time-limit", "2", "--seed", "1", "--availability", "total",
                         "--bin", program, status=0)
        self.assertEqual(done.out.count("sent-for-another"), 1, done.out)
        Message("sent-another-sent-message").assert_in(done.out)

    def test_unique_ids(self):
        wrong = runs.node("python/unique-ids-wrong.py")
        for program, options, status, first in [
                (runs.built("cpp-unique-ids"), (), 0, None),
                (runs.node("python/unique-ids.py"), (), 0, None),
                (wrong, ("--nodes", "n1"), 0, None),
                (wrong, (), 1, Message("duplicated-id"))]:
            with self.subTest(f"{program} {options}"):
                self.check((*UNIQUE_IDS, program, *options), status, first)


if __name__ == "__main__":
    unittest.main(verbosity=2)
