#!/usr/bin/env python3
"""Faults on a production time scale, bursts, and the summary of what a sweep tested."""

import json
import os
import re
import unittest

import runs
from golden import Message
from recovery_test import FRAGILE, lines
from stack import StackTestCase

LEASES = os.path.join(runs.ROOT, "tests/bench/leases")
LEASE = ("-w", "lin-kv", "--bin", f"{LEASES}/lease.py", "--node-count", 3, "--rate", 2, "--latency", 5)
RAFT = ("-w", "lin-kv", "--node-count", 3, "--rate", 20, "--time-limit", 8)
SECOND = 10**9

# The holder exits once it has not reached the other service for 100 s.
HOLDER = """#!/bin/sh
last=$(date +%s)
while sleep 10; do
    timeout 1 wget -q -O /dev/null http://locks/hostname 2>/dev/null && last=$(date +%s)
    [ $(($(date +%s) - last)) -lt 100 ] || { echo "the lease has lapsed"; exit 1; }
done
"""
SAMPLER = """#!/bin/sh
newest=0
while sleep 2; do
    now=$(date +%s)
    [ $now -gt $newest ] && newest=$now
    [ $((newest - now)) -lt 86400 ] || { echo "the sample is a day too old"; exit 1; }
done
"""
SUPERVISOR = """#!/bin/sh
echo db > /tmp/name
httpd -f -h /tmp &
wait
echo "the child has exited"
[ "$EXITS" ] && exit 1
exec httpd -f -h /tmp
"""
WATCH = "#!/bin/sh\nfor i in 1 2 3; do sleep 3; timeout 1 wget -q -O - http://${1:-db}/name 2>/dev/null || echo down; done; sleep 99\n"


class Nodes(runs.RunsTestCase):
    def config(self):
        return json.loads(self.read("store/latest/run.json"))["config"]

    def outages(self):
        """The lengths of the pauses of the last run, in seconds."""
        times = [fault["at"] for fault in self.config()["faults"]]
        return [(end - begin) / SECOND for begin, end in zip(times[::2], times[1::2])]

    def pause(self, seed, *options):
        return self.gyre("test", *LEASE, "--nemesis", "pause", "--fault-targets", "leaders,minority", "--seed", seed, *options, status=0)

    def test_a_long_outage_extends_the_run_and_replays(self):
        done = next(done for done in map(self.pause, range(1, 20)) if max(self.outages()) > 90)
        self.assertLess(self.config()["slow-periods"][0], 60 * SECOND)
        invoked = [op["time"] for op in self.history() if op["type"] == "invoke" and not op.get("final?")]
        self.assertGreater(invoked[-1], 120 * SECOND)
        self.assertLess(len(invoked), 1.8 * invoked[-1] / SECOND, "clients must slow down")
        again = self.gyre("replay", "--strict", status=0)
        self.assertEqual(again.digest(), done.digest())
        self.assertEqual(again.out.splitlines()[1], done.out.splitlines()[1], "the command must repeat the run")

    @runs.long
    def test_options_bound_an_outage(self):
        for seed in range(1, 5):
            self.pause(seed, "--time-limit", 60)
            self.assertNotIn("slow-periods", self.config())
            self.assertLess(self.config()["faults"][-1]["at"], 61 * SECOND)
            self.pause(seed, "--longest-outage", 45)
            self.assertLess(max(self.outages()), 46)

    @runs.long
    def test_a_sweep_reports_a_failover_or_warns(self):
        sweep = ("sweep", *LEASE, "--nemesis", "pause,lag", "--fault-targets", "leaders,minority", "--exercised", "tested.json",
                 "--doublecheck-ratio", 0, "--p-loss", 0, "--seeds", "1-6")
        Message("no-failover").assert_in(self.gyre(*sweep, "--time-limit", 20, status=0).out)
        weak = json.loads(self.read("tested.json"))
        self.assertLess(weak["services"][0]["longest_outage_s"], 20)
        self.assertNotIn("failover", weak["services"][0]["seeds_by_reaction"])

        Message("failover-seen").assert_in(self.gyre(*sweep, status=0).out)
        strong = json.loads(self.read("tested.json"))
        self.assertIsNone(strong["warning"])
        self.assertGreater(strong["services"][0]["reacted_after_s"], 50, "the lease lasts 60 s")
        self.assertEqual([op["name"] for op in strong["operations"] if op["ok"] > 0], ["cas", "read", "write"])

    @runs.long
    def test_bursts_overlap_replay_and_use_only_the_given_kinds(self):
        overlaps = False
        for seed in range(1, 5):
            done = self.gyre("test", *RAFT, "--bin", runs.built("cpp-durable-raft"), "--nemesis", "kill,partition", "--seed", seed,
                             "--nemesis-schedule", "bursts", "--kv-load", "unique", "--concurrency", "4n", status=0)
            names = [fault["f"] for fault in self.config()["faults"]]
            self.assertLessEqual(set(names), {"kill", "start", "start-partition", "stop-partition"})
            overlaps |= ("start-partition", "kill") in zip(names, names[1:])
            self.assertEqual(self.gyre("replay", "--strict", status=0).digest(), done.digest())
        self.assertTrue(overlaps)

    @runs.wide
    def test_a_failure_under_bursts_shrinks_and_is_explained(self):
        self.gyre("sweep", *RAFT, "--bin", runs.built("cpp-raft"), "--nemesis", "partition,lag,pause", "--nemesis-schedule", "bursts",
                  "--kv-load", "unique", "--seeds", "1-30", *runs.FIRST_FAILURE, "--", "--bug", "leader-reads-locally", status=1)
        before = len(self.config()["faults"])
        self.gyre("explain", status=0)
        self.gyre("shrink", "--time-budget", 600, status=1, timeout=700)
        self.assertLess(len(self.config()["faults"]), before / 2)
        self.gyre("replay", "--strict", status=1)

    def test_the_unique_load_reads_each_write_at_the_other_nodes(self):
        self.gyre("test", *RAFT, "--bin", runs.built("cpp-raft"), "--kv-load", "unique", "--concurrency", "4n", "--seed", 1, status=0)
        ops = [op for op in self.history() if not op.get("final?")]
        values = [op["value"][1][1] if op["f"] == "cas" else op["value"][1] for op in ops if op["type"] == "invoke" and op["f"] != "read"]
        self.assertEqual(len(values), len(set(values)))
        writes = [(index, op) for index, op in enumerate(ops[:-20]) if op["type"] == "ok" and op["f"] == "write"]
        self.assertGreater(len(writes), 5)
        for index, write in writes:
            readers = {op["process"] % 3 for op in ops[index:] if op["f"] == "read" and op["value"][0] == write["value"][0]}
            self.assertEqual(readers | {write["process"] % 3}, {0, 1, 2}, write)

    @runs.long
    def test_faults_excuse_an_operation_only_if_another_one_changed_the_system(self):
        def cut_at(time):
            self.write("faults", lines([{"at": time, "f": "start-partition", "grudge": {"n1": ["n2"]}, "for": "9s"}]))

        run = ("-w", "lin-kv", "--bin", f"{LEASES}/lease.py", "--node-count", 3, "--concurrency", 6, "--rate", 10, "--time-limit", 5,
               "--faults", "faults")
        cut_at(0)
        self.assertIn("no-success", self.gyre("test", *run, "--seed", 1, status=2).out)
        cut_at("0.5s")
        Message("excused-operation").assert_in(self.gyre("test", *run, "--seed", 2, status=0).out)
        self.assertEqual({op["f"] for op in self.history() if op["type"] == "ok" and not op.get("recovery")}, {"read", "write"})
        Message("never-succeeded-in-sweep").assert_in(self.gyre("sweep", *run, "--fixed", "--seeds", "2-3", status=2).out)

    def test_bad_options(self):
        for message, options in ((Message("outage-too-long"), "--longest-outage 9999999"),
                                 (Message("bursts-interval"), "--nemesis-schedule bursts --nemesis-interval 2")):
            done = self.gyre("test", "-w", "unique-ids", "--bin", FRAGILE, "--nemesis", "kill", *options.split(), status=254)
            self.assertEqual(done.err, message)


class Stacks(StackTestCase):
    def log(self, node):
        return self.read(f"store/latest/node-logs/{node}.log").splitlines()

    def threshold(self, nemesis):
        """Sweeps and shrinks. Returns the sizes in seconds with which the run passes and fails."""
        self.sh(f"gyre sweep --compose compose.yaml --nemesis {nemesis} --seeds 1-60 --stop-after 1 --jobs 1", status=1)
        printed = self.sh("gyre shrink --time-budget 600 --json", status=1)
        Message("threshold").assert_in(printed)
        [threshold] = json.loads(printed.splitlines()[-1])["thresholds"]
        self.sh("gyre save store/latest seed.json && gyre replay seed.json", status=1)
        return threshold["passes_ns"] / SECOND, threshold["fails_ns"] / SECOND

    @runs.long
    def test_shrink_finds_the_length_of_a_lease(self):
        self.project("  locks: {image: busybox, command: httpd -f -h /etc}\n"
                     "  holder: {image: busybox, command: /holder, volumes: ['./holder:/holder']}\n", {"holder": HOLDER})
        passes, fails = self.threshold("kill --fault-targets locks")
        self.assertTrue(80 < passes < fails < 105, (passes, fails))

    @runs.long
    def test_shrink_finds_the_size_of_a_jump(self):
        self.project("  app: {image: busybox, command: /app, volumes: ['./app:/app']}\n", {"app": SAMPLER})
        passes, fails = self.threshold("clock")
        self.assertTrue(83000 < passes < 86410 and 86390 < fails < 90000, (passes, fails))
        self.sh("gyre sweep --compose compose.yaml --nemesis clock --largest-jump 3600 --longest-outage 0 --seeds 1-10")

    @runs.long
    def test_a_child_process_is_killed_or_paused_while_its_supervisor_runs(self):
        self.project("  db: {image: busybox, command: /db, volumes: ['./db:/db'], environment: [EXITS]}\n"
                     "  app: {image: busybox, command: /watch, volumes: ['./watch:/watch']}\n", {"db": SUPERVISOR, "watch": WATCH})
        test = "gyre test --compose compose.yaml --seed 1 --faults faults --time-limit 12 --doublecheck"
        for signal, exits, seen, logged in (("stop", "", "db down db", []), ("kill", "", "db db db", ["the child has exited"]),
                                            ("kill", "1", "db down db", ["the child has exited"])):
            with self.subTest(signal=signal, exits=exits):
                self.write("faults", lines([{"at": "4s", "f": "start-process-fault", "nodes": ["db"], "signal": signal, "for": "4s"}]))
                self.assertRegex(self.sh(f"EXITS={exits} {test}"), r"child\s+process\s+httpd")
                self.assertEqual((" ".join(self.log("app")), self.log("db")[:1]), (seen, logged))
        self.sh("EXITS=1 gyre sweep --compose compose.yaml --nemesis child-process --fault-targets db --time-limit 20 --seeds 1-4")
        self.write("faults", lines([{"at": "4s", "f": "start-process-fault", "nodes": ["db"], "signal": "kill", "command": "absent"}]))
        Message("no-child-process").assert_in(self.sh(test))

    @runs.long
    def test_an_old_address_goes_to_another_service(self):
        site = "  NAME: {image: busybox, command: sh -c 'echo NAME > /tmp/name; exec httpd -f -h /tmp'}\n"
        self.project(site.replace("NAME", "db") + site.replace("NAME", "web") +
                     "  app: {image: busybox, command: /start, volumes: ['./watch:/watch', './start:/start']}\n",
                     {"watch": WATCH, "start": "#!/bin/sh\nsleep 1\nexec /watch $(nslookup -type=a db | grep -o '10.0.0.*')\n"})
        self.write("faults", lines([{"at": "5s", "f": "release-address", "nodes": ["db", "web"], "for": "4s"}]))
        self.sh("gyre test --compose compose.yaml --seed 1 --faults faults --time-limit 14 --doublecheck")
        self.assertEqual(self.log("app"), ["db", "down", "web"])
        printed = self.sh("gyre sweep --compose compose.yaml --nemesis reassign --time-limit 20 --seeds 1-4")
        self.assertEqual(re.findall(r"(?m)^(db|web) +reassign", printed), ["db", "web"])


if __name__ == "__main__":
    unittest.main()
