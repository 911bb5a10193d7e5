#!/usr/bin/env python3
"""Snapshots in shrink, bisect and sweeps. With --all, copies at many steps of the demo nodes, servers and clusters."""

import collections
import json
import os
import re
import shutil
import signal
import subprocess
import time
import unittest

import runs
import stack
from golden import Message

ROOT = runs.ROOT
PROBE = "-w echo --bin ./probe.py --node-count 2 --time-limit 2 --latency 1"
SWEEP = "gyre sweep --doublecheck-ratio 0 --out out.jsonl"
# Exits at a late request. If that request is its first, a copy exits later than the original. The packet makes shrink
# keep the start, which would otherwise be saved and checked again.
DIFFERS_WHEN_SHRUNK = """#!/usr/bin/python3 -BS
import json, socket, sys, time
ends, start = socket.socketpair(), time.monotonic()
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    if count == 0:
        peers = message["body"]["node_ids"][1:]
        for peer in peers:
            socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", (peer, 9))
    if peers and time.monotonic() - start > 1:
        if count == 1 and ends[0].getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED) == 0:
            time.sleep(0.1)
        sys.exit("late")
    body = {**message["body"], "type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
EXITS_IF = """#!/usr/bin/python3 -BS
import json, os, socket, sys
ends = socket.socketpair()
for line in sys.stdin:
    message = json.loads(line)
    if message["body"]["type"] == "echo" and (CONDITION):
        sys.exit("broken")
    body = {**message["body"], "type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""


def digests(result):
    return result["digest"], result["call_digest"], result["grade"]


@unittest.skipUnless(runs.has_snapshots(), "SKIPPED: this machine has no snapshots")
class SnapshotTestCase(stack.StackTestCase):
    def setUp(self):
        super().setUp()
        self.env["GYRE_TEST_COPY_LOG"] = self.write("home/copies", "")
        shutil.copy(os.path.join(runs.HERE, "snapshot_probe.py"), self.path("probe.py"))

    def outcomes(self):
        """The snapshots since the last call."""
        counts = collections.Counter()
        for count, outcome in re.findall(r"(\d+) (.*)", self.read("home/copies")):
            counts[outcome] += int(count)
        self.write("home/copies", "")
        return dict(counts)

    def swept(self):
        return {run["seed"]: digests(run) for run in map(json.loads, self.read("out.jsonl").splitlines())}

    def result(self, options):
        return json.loads(self.sh(f"gyre test --json {options}; [ $? -le 2 ]").splitlines()[-1])

    def log(self):
        return self.sh("cat store/latest/node-logs/*")

    def assert_copy_equals_original(self, options, seed=1):
        """The first seed of a block is its own start seed, so only the copy differs."""
        original, log = self.result(f"--seed {seed} {options}"), self.log()
        copy = self.result(f"--seed {seed} --seeds-per-start 2 {options}")
        self.assertEqual(self.outcomes(), {"copied": 1})
        self.assertEqual(self.log(), log)
        self.assertEqual(digests(copy), (*digests(original)[:2], "exact"))
        return log


class Copies(SnapshotTestCase):
    def test_kernel_state(self):
        self.assertEqual(self.assert_copy_equals_original(PROBE).count("randomness"), 2)

    def test_a_power_failure_undoes_writes_from_before_the_snapshot(self):
        self.write("faults.jsonl", '{"at": "100ms", "f": "power-off", "nodes": ["n0"]}\n{"at": "200ms", "f": "power-on"}\n')
        options = f"{PROBE} --faults faults.jsonl -- unsynced"
        logs = (self.assert_copy_equals_original(options, seed) for seed in range(1, 60, 2))
        self.assertTrue(any("found b=old gone/a=old\n" in log for log in logs))

    def test_containers_still_share_a_volume(self):
        self.project("  reader: {image: busybox, command: sh /app/read.sh, volumes: ['.:/app', 'data:/data:ro'], user: '1000'}\n"
                     "  writer: {image: busybox, command: sh /app/write.sh, volumes: ['.:/app', 'data:/data'],\n"
                     "           healthcheck: {test: 'grep 2 /data/log', interval: 100ms}}\nvolumes: {data: {}}\n",
                     {"write.sh": "for i in $(seq 99); do echo $i; touch /app/$i; sleep 0.2; done > /data/log\n",
                      "read.sh": "while sleep 0.1; do echo $(cat /data/log) $(stat -c '%i %y %z' /data/log /app/1); done\n"})
        self.assertIn("1 2 3 4 5 6", self.assert_copy_equals_original("--compose compose.yaml --time-limit 2"))


class SharedStarts(SnapshotTestCase):
    def test_a_block_shares_only_its_start(self):
        seen = []
        for seed in (1, 2, 3):
            self.result(f"--seed {seed} --seeds-per-start 2 --doublecheck {PROBE} -- randomness")
            seen.append(re.search(r"before=(\w+) after=(\w+)", self.log()).groups())
        before, after = zip(*seen)
        self.assertEqual(before[0], before[1])
        self.assertEqual((len(set(before)), len(set(after))), (2, 3))
        Message("reproduced").assert_in(self.sh("gyre replay"))

    def test_a_seed_is_the_same_however_the_sweep_is_divided(self):
        options = f"--seeds-per-start 3 {PROBE} -- large_transfer randomness"
        self.sh(f"{SWEEP} --seeds 1-6 --jobs 2 {options}")
        whole = self.swept()
        self.assertEqual(self.outcomes(), {"saved": 2, "inherited": 6})
        self.sh(f"JOB_COMPLETION_INDEX=1 {SWEEP} --seeds 1-6 --batch 2 --db part.db {options}")
        self.assertEqual(self.outcomes(), {"copied": 2})
        self.sh(f"{SWEEP} --seeds 1-6 --jobs 1 --db part.db {options}")
        self.assertEqual(self.outcomes(), {"saved": 2, "inherited": 4})
        self.assertEqual(self.swept(), whole)

    def test_thread_schedules(self):
        for schedule in ("random", "pct"):
            options = f"--seeds-per-start 2 -w echo --bin {runs.built('cpp-echo-pool')} --time-limit 2 --thread-schedule {schedule}"
            self.sh(f"{SWEEP} --seeds 1-2 {options}")
            self.assertEqual(digests(self.result(f"--seed s2 {options}")), self.swept()[2])
            self.assertEqual(self.outcomes(), {"saved": 1, "inherited": 2, "copied": 1})

    def test_a_sweep_says_why_it_has_no_snapshot(self):
        options = f"--seeds-per-start 2 {PROBE} -- netlink"
        Message("seeds-without-snapshot").assert_in(self.sh(f"{SWEEP} --seeds 1-2 {options}"))
        self.assertEqual(digests(self.result(f"--seed s2 {options}")), (*self.swept()[2][:2], "exact"))

    def test_coverage_is_rejected(self):
        Message("coverage-without-snapshots").assert_in(self.sh(f"{SWEEP} --seeds 1-2 --seeds-per-start 2 --coverage c.info {PROBE}", 254))

    @runs.slow
    def test_a_killed_block_costs_only_its_own_seeds(self):
        words = f"{SWEEP} --seeds 1-1002 --seeds-per-start 1000 --jobs 1 {PROBE} -- randomness".split()
        with subprocess.Popen(words, cwd=self.scratch, env=self.env, stdout=subprocess.DEVNULL) as sweep:
            while "inherited" not in self.read("home/copies") and sweep.poll() is None:
                time.sleep(0.01)
            os.kill(int(self.read(f"/proc/{sweep.pid}/task/{sweep.pid}/children")), signal.SIGKILL)
        results = [json.loads(line) for line in self.read("out.jsonl").splitlines()]
        self.assertEqual([run["seed"] for run in results], list(range(1, 1003)))
        self.assertEqual((sweep.returncode, [run["valid"] is True for run in results[-3:]]), (255, [False, True, True]))
        self.assertEqual(runs.processes_of(self.path("probe.py")), [])


class Searches(SnapshotTestCase):
    @runs.long
    def test_results_do_not_depend_on_snapshots(self):
        node = runs.node("python/unique-ids-wrong.py")
        for shared in ("", "--seeds-per-start 2"):
            run = self.result(f"--seed 2 -w unique-ids --bin {node} --node-count 2 --time-limit 1 {shared}")["store"]
            for command, status, field in (("shrink", 1, "store"), ("bisect", 0, "failing_run"))[:1 if shared else 2]:
                found = []
                for option in ("--no-snapshots", ""):
                    printed = self.sh(f"gyre {command} {run} --json --jobs 1 --time-budget 600 {option}", status)
                    stored = json.loads(printed.splitlines()[-1])[field]
                    report = self.sh(f"cat {stored}/stacks.json {stored}/experiments.json") if command == "shrink" else ""
                    found.append((self.record(stored)["config"], re.findall(r"(\d+)\s+runs,", printed), report))
                    self.assertEqual(self.outcomes().get("inherited", 0) > 3, option == "")
                self.assertEqual(found[0], found[1])

    def test_an_inexact_copy_is_not_used(self):
        self.sh(f"gyre test --seed 1 {PROBE} -- peer_credentials", 1)
        self.sh("gyre shrink --jobs 1 --time-budget 600", 1)
        self.assertIn("this is the original", self.log())
        self.assertEqual(self.outcomes(), {"saved": 1, "inherited": 1})

    def test_a_search_is_repeated_if_its_result_differs_in_a_copy(self):
        self.write("late.py", DIFFERS_WHEN_SHRUNK, 0o755)
        self.sh("gyre test --seed 1 -w echo --bin ./late.py --node-count 2 --rate 20 --time-limit 2", 1)
        Message("snapshot-differs").assert_in(self.sh("gyre shrink --jobs 1 --time-budget 600", 1))
        Message("reproduced").assert_in(self.sh("gyre replay", 1))

    def test_a_cheap_start_is_not_saved(self):
        self.write("faults.jsonl", '{"at": "500ms", "f": "kill", "nodes": ["n0"]}\n{"at": "510ms", "f": "start", "files": "wiped"}\n')
        self.sh(f"gyre test --seed 1 -w unique-ids --bin {runs.built('cpp-unique-ids')} --node-count 1 --rate 20 --time-limit 1 --faults faults.jsonl", 1)
        self.sh("gyre shrink", 1)
        self.assertEqual(self.outcomes(), {})


class Replays(SnapshotTestCase):
    def setUp(self):
        super().setUp()
        self.node("True")
        self.sh("gyre test --seed 1 -w echo --bin ./node.py --node-count 1 --time-limit 1", 1)
        self.sh("gyre save store/latest bug.json --regression")
        self.outcomes()

    def node(self, condition):
        self.write("node.py", EXITS_IF.replace("CONDITION", condition), 0o755)

    def replay(self, jobs, status):
        return json.loads(self.sh(f"gyre replay bug.json --json --jobs {jobs}", status).splitlines()[-1])["variants"]

    def test_variants_and_fresh_seeds_share_a_few_starts(self):
        self.node("False")
        shared = self.replay(1, 0)
        outcomes = self.outcomes()
        self.assertGreaterEqual(outcomes["saved"], 4)
        self.assertGreaterEqual(outcomes["inherited"], 3 * outcomes["saved"])
        self.assertEqual(self.replay(8, 0), shared)
        self.assertEqual(self.outcomes(), {})

    def test_a_failure_in_a_shared_start_is_stored_with_that_start(self):
        # Only the saved seed and the first variant pass. The second variant has the start of the first.
        self.node("print(os.urandom(4).hex(), file=sys.stderr)")
        draws = [self.sh(f"gyre test --seed {seed} -w echo --bin ./node.py --node-count 1 --time-limit 1 >/dev/null; "
                         "head -1 store/latest/node-logs/n0.log").split()[-1] for seed in (1, 2)]
        self.node(f"'first' not in globals() and (first := os.urandom(4).hex()) not in {draws}")
        for jobs in 1, 8:
            stored = self.replay(jobs, 1)["store"]
            self.assertEqual([self.record(stored)["config"][name] for name in ("seed", "start-seed")], [3, 2])
        printed = self.sh(f"gyre replay {stored} --strict", 1)
        Message("reproduced").assert_in(printed)
        self.assertNotIn("gyre test", printed)

    def test_a_failure_that_only_a_copy_has_does_not_count(self):
        self.node("ends[0].getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED) == 0")
        self.assertEqual(self.replay(1, 0)["evidence"], "strong")
        self.assertIn("inherited", self.outcomes())


@runs.wide
class AnyStep(SnapshotTestCase):
    def assert_unchanged_by_copies(self, name, options, every):
        with self.subTest(name):
            # A client inherits the variable, whose length moves its stack.
            self.env["GYRE_TEST_COPY_EVERY"] = "999999999"
            original = self.result(f"--seed 1 {options}")
            self.env["GYRE_TEST_COPY_EVERY"] = f"{every:09}"
            copy = self.result(f"--seed 1 {options}")
            outcomes = self.outcomes()
            print(name, outcomes, flush=True)
            self.assertEqual(digests(copy), digests(original))
            self.assertIn("copied", outcomes)
            self.assertEqual([each for each in outcomes if each != "copied" and not each.startswith("UNIMPLEMENTED")], [])

    def test_demo_nodes(self):
        rows = [line.split("\t") for line in self.read(f"{ROOT}/tests/bench/zoo.tsv").splitlines()]
        workloads = {row[1]: row[2].split()[1] for row in rows if row[0] == "options"}
        programs = {row[2].replace("build/tests/programs/nodes", runs.BUILT): workloads[row[1]] for row in rows if row[0] == "right"}
        programs |= {f"{runs.BUILT}/{name}": "broadcast" for name in sorted(os.listdir(runs.BUILT)) if name.endswith("-broadcast")}
        for script in "node/broadcast.js", "ruby/broadcast.rb":
            with self.subTest(script):  # skipped where its interpreter is missing
                programs[runs.node(script)] = "broadcast"
        for command, workload in programs.items():
            program, _, arguments = command.partition(" ")
            options = f"-w {workload} --bin {os.path.join(ROOT, program)} --node-count 2 --rate 20 --time-limit 1 --converge-within 0.2"
            self.assert_unchanged_by_copies(os.path.basename(program), f"{options} -- {arguments}", 11)

    def check_server(self, name, workload, count, every):
        options = f"-w {workload} --bin {ROOT}/workloads/adapters/{name}.py --node-count {count} --time-limit 2 --converge-within 1"
        self.assert_unchanged_by_copies(name, f"{options} --latency 2", every)

    def test_etcd(self):
        self.check_server("etcd", "lin-kv", 3, 101)

    def test_servers(self):
        for server in (
                ("leveldb", "g-set", 1, 3), ("mariadb", "bank", 1, 7), ("nats", "kafka", 3, 211),
                ("ovsdb", "lin-kv", 3, 41), ("postgresql", "bank", 2, 41), ("pysyncobj_set", "g-set", 3, 211),
                ("redis", "lin-kv", 3, 101), ("zookeeper", "lin-kv", 3, 101)):
            self.check_server(*server)

    def test_clusters(self):
        clients = {"web": "--date now --client 'TRAFFIC_SECONDS=2 pytest -qx tests'", "bullmq": "--client test", "celery": "--client test"}
        for name, every in (("bullmq", 13), ("busybox", 7), ("celery", 41), ("etcd", 211), ("nats", 101), ("node", 23), ("postgresql", 41),
                            ("rabbitmq", 101), ("redis", 23), ("static", 7), ("web", 101), ("zookeeper", 101)):
            self.sh(f"cp -r {ROOT}/tests/programs/clusters/{name}/. .")
            subprocess.run([f"{ROOT}/tests/programs/clusters/images.py", name, self.path("home/images.tar")], check=True)
            self.sh("gyre images add home/images.tar && rm home/images.tar")
            if name == "web":
                self.sh("./make-certificate.sh")
            options = clients.get(name, "").replace("now", time.strftime("%F", time.gmtime(time.time() + 86400)))
            self.assert_unchanged_by_copies(name, f"--compose docker-compose.yaml --time-limit 1 --converge-within 1 {options}", every)
            # The files of an image have owners that only gyre's user namespace knows.
            self.sh(f"gyre images remove {' '.join(set(re.findall(r'image: ([-a-z0-9:./]+)', self.read('docker-compose.yaml'))))}")


if __name__ == "__main__":
    unittest.main()
