#!/usr/bin/env python3
"""A system that stops answering is a failure with a cause, and a pass says what did not work."""

import json
import os
import shutil
import subprocess
import unittest

import runs

STOPS = os.path.join(runs.HERE, "stops")
FLAWS = os.path.join(STOPS, "flaws.py")


def marked_lines(name, mark):
    """A pattern for the places that the source file marks."""
    with open(os.path.join(STOPS, name), encoding="utf-8") as source:
        numbers = [str(number) for number, line in enumerate(source, 1) if f"the {mark} line" in line]
    return rf"\b{name}:({'|'.join(numbers)})\b"


class LivenessCase(runs.RunsTestCase):
    def run_node(self, program, flaw, *options, status, command="test"):
        seeds = ("--seed", 1) if command == "test" else ("--jobs", 1)
        workload = "unique-ids" if program.endswith("flaws.py") else "echo"
        return self.gyre(command, "-w", workload, "--bin", program, "--node-count", 1, "--time-limit", 3, *seeds, *options, "--", flaw,
                         status=status)

    def findings(self):
        return json.loads(self.read("store/latest/results.json"))["findings"]


class Languages(LivenessCase):
    CAUSES = {"dead": "thread-died|logged-error", "deadlock": "deadlocked|lock-never-released", "loop": "endless-loop"}

    def check(self, source, program, flaws, build=()):
        if build:
            subprocess.run(build, cwd=self.scratch, check=True, env={**os.environ, "GOCACHE": self.path("cache")})
        for flaw in flaws:
            with self.subTest(flaw):
                result = self.run_node(program, flaw, "--json", *["--doublecheck"] * (flaw == "deadlock" or runs.ALL), status=1).json()
                self.assertEqual((result["anomaly"], result["grade"]), ("no-recovery", "exact"))
                self.assertRegex(result["site"], f"^({self.CAUSES[flaw]})")
                self.assertRegex(result["text"], marked_lines(source, flaw))
        self.run_node(program, "fixed", status=0)
        self.assertEqual(self.findings(), [])

    def test_python(self):
        self.check("node.py", f"{STOPS}/node.py", self.CAUSES)

    @runs.long
    def test_cpp(self):
        self.check("node.cc", "./node", ("deadlock", "loop"), ("c++", "-std=c++23", "-g", "-pthread", "-o", "node", f"{STOPS}/node.cc"))

    @runs.languages
    def test_go(self):
        self.check("node.go", "./node", self.CAUSES, ("go", "build", "-o", "node", f"{STOPS}/node.go"))

    @runs.languages
    def test_java(self):
        self.write("node", f'#!/bin/sh\nexec java -cp {self.scratch} Node "$@"\n', 0o755)
        self.check("Node.java", "./node", self.CAUSES, ("javac", "-d", ".", f"{STOPS}/Node.java"))

    @runs.languages
    def test_javascript(self):
        self.check("node.js", f"{STOPS}/node.js", ("dead", "loop"))
        text = self.run_node(f"{STOPS}/node.js", "inlined", "--json", status=1).json()["text"]
        self.assertRegex(text, "endless loop at " + marked_lines("node.js", "inlined"))

    @runs.languages
    def test_rust(self):
        self.check("node.rs", "./node", self.CAUSES, ("rustc", "-g", "--edition", "2021", "-o", "node", f"{STOPS}/node.rs"))


class Causes(LivenessCase):
    def test_an_evident_cause_ends_the_check_early(self):
        for flaw, cause, mark in (("blocks", "stopped-reading", "blocked"), ("piles up", "requests-pile-up", "pile")):
            result = self.run_node(FLAWS, flaw, "--json", status=1).json()
            self.assertEqual(result["site"], cause)
            self.assertRegex(result["text"], marked_lines("flaws.py", mark))
            self.assertLess(result["virtual_s"], 100)

    def test_a_pending_timer_gets_the_whole_limit(self):
        self.run_node(FLAWS, "pauses", status=0)
        self.run_node(FLAWS, "pauses", "--recover-within", 10, "--rpc-timeout", 0.5, status=1)

    def test_without_a_cause_the_last_error_names_the_failure(self):
        result = self.run_node(FLAWS, "fails with pool closed", "--json", status=1).json()
        self.assertEqual(result["site"], "temporarily-unavailable: pool closed")
        self.assertIn("pool closed", self.gyre("explain").out.splitlines()[0])

    @runs.long
    def test_a_message_loop_ends_the_run(self):
        result = self.run_node(FLAWS, "forwards", "--node-count", 2, "--time-limit", 600, "--json", status=1).json()
        self.assertEqual(result["site"], "endless-traffic: forward")
        self.assertLess(result["messages"], 60_000)
        self.assertRegex(self.gyre("explain").out, r'(n\d) sends "forward" to (n\d)\n +\2 sends "redirect" to \1\n')

    @runs.slow
    def test_a_growing_loop_ends_the_run_although_operations_succeed(self):
        result = self.run_node(FLAWS, "gossips", "--node-count", 2, "--time-limit", 600, "--rate", 1, "--json", status=1).json()
        self.assertRegex(result["site"], "^endless-traffic")
        self.assertLess(result["messages"], 200_000)

    def test_fast_heartbeats_are_not_a_cause(self):
        self.assertEqual(self.run_node(FLAWS, "beats and drops", "--node-count", 2, "--recover-within", 3, "--rpc-timeout", 0.2, "--json",
                                   status=1).json()["site"], "net-timeout")

    def test_without_the_check_the_cause_is_a_warning(self):
        for option in (("--parity", "maelstrom"), ("--recover-within", 0)):
            printed = " ".join(self.run_node(f"{STOPS}/node.py", "dead", *option, status=0).out.split())
            self.assertRegex(printed, "Warning: a thread of n0 died at " + marked_lines("node.py", "dead"))

    @runs.long
    def test_it_is_shrunk_saved_and_told_from_another_outage(self):
        node = shutil.copy(FLAWS, self.path("flaws.py"))
        self.run_node(node, "blocks", status=1)
        self.gyre("shrink", "--jobs", 1, status=1)
        self.assertEqual([op["type"] for op in self.history() if op["type"] != "invoke"], ["ok", "ok", "info"])
        self.gyre("save", "store/latest", "bug.json", "--nearby", 2, status=0)
        self.gyre("replay", "--bisect", "--nearby", 2, "bug.json", status=1)
        source = self.read("flaws.py")
        self.write("flaws.py", source.replace('sys.argv[1] if sys.argv[1:] else ""', '"piles up"'), 0o755)
        self.gyre("replay", "--bisect", "--nearby", 2, "bug.json", status=125)
        # Earlier releases stored no message.
        seed = json.loads(self.read("bug.json"))
        seed["failure"].update(identity={}, site=None)
        seed["format"] = 2
        self.write("old.json", json.dumps(seed))
        self.gyre("replay", "--bisect", "--nearby", 2, "old.json", status=1)
        self.write("flaws.py", source.replace("threading.Event().wait()  # the blocked", "send(name, client, reply)  #"), 0o755)
        self.gyre("replay", "--bisect", "--nearby", 2, "bug.json", status=0)


class Obligations(LivenessCase):
    def unmet(self, flaw, *options, status):
        result = self.run_node(FLAWS, flaw, "--json", *options, status=status).json()
        self.assertTrue(all(each["evidence"] for each in result["obligations"]))
        self.assertEqual(result["obligations"], json.loads(self.read("store/latest/results.json"))["obligations"])
        return {each["name"]: each["state"] for each in result["obligations"] if each["state"] != "met"}

    def test_a_follower_must_answer(self):
        self.assertEqual(self.unmet("n1 follows", "--node-count", 2, status=0), {})
        self.assertEqual(self.unmet("n1 drops", "--node-count", 2, status=1), {"nodes": "violated"})

    def test_a_node_is_not_a_follower_if_it_has_served_together_with_another(self):
        self.assertEqual(self.unmet("n1 gives up", "--node-count", 2, "--rate", 20, status=1), {"nodes": "violated"})

    def test_an_old_leader_may_follow_after_both_have_served(self):
        self.write("faults", '{"at": "0s", "f": "pause", "nodes": ["n0"], "for": "0.1s"}\n')
        self.assertEqual(self.unmet("n1 gives up", "--node-count", 2, "--rate", 20, "--faults", "faults", status=0), {})

    def test_an_error_without_a_code_is_not_an_answer(self):
        self.assertEqual(self.unmet("omits the code", status=1), {"operations": "violated", "nodes": "unchecked"})

    def test_a_crash_does_not_hide_the_history(self):
        self.assertEqual(self.unmet("repeats and aborts", status=1),
                         {"processes": "violated", "history": "violated", "operations": "unchecked", "nodes": "unchecked"})


class Budget(LivenessCase):
    @runs.long
    def test_a_computation_that_reads_the_clock_is_stuck(self):
        result = self.gyre("test", "-w", "echo", "--bin", f"{STOPS}/busy.py", "--node-count", 1, "--step-wall-limit", 0.5, "--seed", 1,
                           "--json", "--", "computes", "node", status=2).json()
        self.assertEqual(result["reason"], "stuck")

    @runs.slow
    def test_a_busy_loop_ends_at_the_same_point_each_time_and_names_its_line(self):
        node = ("test", "-w", "echo", "--bin", f"{STOPS}/busy.py", "--node-count", 1, "--time-limit", 3600, "--seed", 1, "--json",
                "--", "reads", "node")
        first, second = (self.gyre(*node, status=2, timeout=900).json() for _ in range(2))
        self.assertEqual((first["reason"], first["digest"]), ("work-limit", second["digest"]))
        self.assertRegex(first["text"], marked_lines("busy.py", "reads"))


class Servers(LivenessCase):
    # Like Go's servers, it probes silent connections. Each handler after the first sleeps for as long as the argument says.
    SERVER = """#!/usr/bin/python3 -BS
import socket, sys, threading, time
def handle(link, delay):
    link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 5)
    time.sleep(delay)
    link.close()
server, delay = socket.create_server(("", 7000)), 0
while True:
    threading.Thread(target=handle, args=(server.accept()[0], delay)).start()
    delay = int(sys.argv[1])
"""
    TOLERANT_TEST = """#!/usr/bin/python3 -BS
import select, socket, sys
for _ in range(int(sys.argv[1])):
    with socket.create_connection(("n0", 7000)) as link:
        link.send(b"?")
        select.select([link], [], [], float(sys.argv[2]))
"""

    def test_handlers_that_hang_are_never_valid(self):
        self.write("server.py", self.SERVER, 0o755)
        self.write("test.py", self.TOLERANT_TEST, 0o755)
        for delay, requests, status in (3600, "5 0.5", 2), (20, "5 0.5", 0), (3600, "2 70", 2), (3600, "2 30", 0):
            self.gyre("test", "--serve", f"./server.py {delay}", "--client", f"./test.py {requests}", "--seed", 1, status=status)


class Warnings(LivenessCase):
    def warnings(self, flaw, *options):
        printed = self.run_node(FLAWS, flaw, *options, status=0).out
        kinds = [finding["kind"] for finding in self.findings()]
        self.assertEqual(printed.count("\nWarning: "), len(kinds), printed)
        return kinds

    def test_a_thread_that_the_node_does_not_need(self):
        self.assertEqual(self.warnings("loses a thread"), ["thread-died"])
        printed = " ".join(self.run_node(FLAWS, "loses a thread", "--seeds", "1-2", "--fixed", command="sweep", status=0).out.split())
        self.assertRegex(printed, "Warning: In seed 1 and 1 more, a thread of n0 died at " + marked_lines("flaws.py", "dead"))

    def test_a_tight_reconnect_loop(self):
        self.write("faults", '{"at": "0.5s", "f": "kill", "nodes": ["n1"], "for": "2s"}\n')
        for flaw, kinds in (("hammers", ["reconnect-loop"]), ("reconnects", [])):
            self.assertEqual(self.warnings(flaw, "--node-count", 2, "--faults", "faults", "--latency", 0.5), kinds)

    def test_a_failure_after_the_recovery(self):
        self.write("faults", '{"at": "0.5s", "f": "pause", "nodes": ["n0"], "for": "1s"}\n')
        for flaw, kinds in (("relapses", ["failed-again"]), ("works", [])):
            self.assertEqual(self.warnings(flaw, "--faults", "faults", "--time-limit", 20), kinds)

    def test_the_crash_of_a_kafka_client_is_not_an_error(self):
        self.gyre("test", "-w", "kafka", "--bin", runs.built("cpp-kafka"), "--node-count", 1, "--concurrency", 8, "--seed", 1, status=0)
        self.assertIn("crash", [op["f"] for op in self.history()])
        self.assertNotIn("errors_without_faults", self.read("store/latest/results.json"))


if __name__ == "__main__":
    unittest.main()
