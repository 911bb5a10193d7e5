#!/usr/bin/env python3
"""A saved failure after a change of the program: its operations, its variants, and what gyre says about a pass."""

import json
import os
import shutil
import subprocess
import unittest

import runs
from golden import Message

ROOT = runs.ROOT
RESTART = '{"at": "0.5s", "f": "kill", "nodes": ["n0"]}\n{"at": "0.51s", "f": "start", "files": "kept"}\n'
CUT = {"at": "1s", "f": "start-partition", "grudge": {"n0": ["n1", "n2"], "n1": ["n0"], "n2": ["n0"]}}
FIX = ('order["version"] += 1', 'order["version"] += 1; save()')


class Changes(runs.RunsTestCase):
    def edit(self, name, old, new):
        self.assertIn(old, self.read(name))
        self.write(name, self.read(name).replace(old, new), 0o755)

    def seed(self):
        return json.loads(self.read("bug.json"))

    def replay(self, *options, status):
        return self.gyre("replay", "bug.json", "--jobs", "1", *options, status=status)


class Orders(Changes):
    """A cancellation has the random id of an order in a path, and the order's version plus one."""

    def setUp(self):
        super().setUp()
        shutil.copytree(f"{ROOT}/tests/bench/failures/orders", self.scratch, dirs_exist_ok=True)
        shutil.copy(f"{ROOT}/workloads/sdk/workload/gyre.py", self.scratch)
        self.write("restart.jsonl", RESTART)

    def find(self):
        self.gyre("sweep", *runs.FIRST_FAILURE, "--seeds", "1-30", "--fixed", "-w", "./customers.py", "--bin", "./shop.py",
                  "--node-count", "1", "--concurrency", "1", "--rate", "20", "--time-limit", "1", "--faults", "restart.jsonl",
                  "--recover-within", "0", status=1)

    @runs.long
    def test_operations_outlive_the_generator_and_follow_results(self):
        self.find()
        self.gyre("save", "store/latest", "bug.json", "--regression", "--nearby", "0", status=0)
        cancel = next(op for op in self.seed()["config"]["operations"] if op["f"] == "cancel")
        self.assertEqual([(link["argument"], link["result"]) for link in cancel["follows"]],
                         [(["path"], ["result", "order"]), (["version"], ["result", "version"])])
        self.edit("customers.py", '["place", "cancel", "cancel"]', '["place"] * 30 + ["cancel"]')
        self.edit("shop.py", "str(uuid.uuid4())", "uuid.uuid4().hex[:9]")
        self.edit("shop.py", '"version": 1}', '"version": 7}')
        self.assertIsNone(self.replay("--json", status=1).json()["variants"])
        # The workload's check and the node would both ignore the old name.
        self.edit("customers.py", '"cancel"', '"revoke"')
        self.edit("shop.py", '"cancel"', '"revoke"')
        Message("no-longer-generated").assert_in(self.replay(status=254).err)
        self.replay("--bisect", status=125)

    @runs.long
    def test_git_bisect_across_harmless_commits(self):
        def git(command):
            return subprocess.run(f"git -c user.name=a -c user.email=a@example.com {command}", shell=True, cwd=self.scratch,
                                  check=True, capture_output=True, text=True).stdout

        self.edit("shop.py", *FIX)
        git("init -q && git add *.py")
        commits = [("shop.py", "str(uuid.uuid4())", "uuid.uuid4().hex"), ("shop.py", "import json", "import json, time"),
                   ("shop.py", *reversed(FIX)), ("shop.py", "    request =", "    time.sleep(0.003)\n    request ="),
                   ("customers.py", '["place", "cancel", "cancel"]', '["cancel", "cancel", "place"]'),
                   ("customers.py", "        placed =", "        draw.integer(0, 9)\n        placed =")]
        for number, edit in enumerate(commits):
            self.edit(*edit)
            git(f"commit -qam 'commit {number}'")
        self.find()
        self.gyre("save", "store/latest", "bug.json", "--nearby", "0", status=0)
        printed = git("bisect start HEAD HEAD~5 && git bisect run gyre replay --bisect --nearby 2 bug.json")
        self.assertRegex(printed, r"is the first bad commit\n(?:.*\n){3}\n +commit 2\n")


class SlowRestart(Changes):
    """The sample server forgets a release in a restart. Only a request after the restart shows that."""

    @runs.slow
    def test_a_slower_restart_is_not_a_fix(self):
        server = "workload/seatd.py"
        self.gyre("new", "python", "workload", status=0)
        self.write("restart.jsonl", RESTART)
        self.gyre("sweep", *runs.FIRST_FAILURE, "--seeds", "1-30", "--fixed", "-w", "workload/seats.py", "--serve", f"{server} 8000",
                  "--concurrency", "1", "--rate", "20", "--time-limit", "0.8", "--faults", "restart.jsonl", status=1)
        self.gyre("save", "store/latest", "bug.json", "--regression", "--nearby", "0", status=0)
        self.edit(server, "        holders = json.load(saved)", "        holders = json.load(saved)\n    import time; time.sleep(6)")
        # Only the saved operations use a seat twice, so neither the recovery check nor a fresh seed finds the bug.
        self.edit("workload/seats.py", "draw.integer(0, 2)", "100 + draw.index")
        self.replay("--nearby", "0", status=0)
        done = self.replay("--nearby", "1", "--json", status=1)
        Message("clients-wait-longer").assert_in(done.out)
        Message("reproduced-digest").assert_in(self.gyre("replay", done.json()["variants"]["store"], "--strict", status=1).out)
        seed = self.seed()
        self.write("unchecked.json", json.dumps({**seed, "config": {**seed["config"], "recover-within": "0"}}))
        Message("restart-not-checked").assert_in(self.gyre("replay", "unchecked.json", "--nearby", "1", status=2).out)
        self.edit(server, "del holders[seat]", "del holders[seat]; save()")
        self.assertEqual(self.replay("--nearby", "1", "--json", status=0).json()["variants"]["passed"], 2)


class RefusedWrite(Changes):
    def test_a_fix_may_refuse_the_only_write(self):
        self.write("cut.jsonl", json.dumps(CUT) + "\n")
        self.gyre("test", "-w", "lin-kv", "--bin", runs.built("cpp-raft"), "--node-count", "3", "--concurrency", "6", "--rate", "5",
                  "--time-limit", "3", "--faults", "cut.jsonl", "--seed", "1")
        self.gyre("save", "store/latest", "bug.json", status=0)
        seed = self.seed()
        read = {"id": 0, "at": 900_000_000, "client": 1, "f": "read", "value": [0, None]}
        write = {"id": 1, "at": 1_100_000_000, "client": 0, "f": "write", "value": [0, 1]}
        # Only the recovery check shows that the faults refused the write, and not a defect.
        for recover_within, status in (("30", 0), ("0", 2)):
            config = {**seed["config"], "operations": [read, write], "recover-within": recover_within}
            self.write("bug.json", json.dumps({**seed, "rules": 1, "config": config}))
            self.assertRegex(self.replay(status=status).out, "0 fail, 1 unknown|1 fail, 0 unknown")


class StaleLeader(Changes):
    """The leader is cut off, and serves a read after the others have accepted a write."""

    def setUp(self):
        super().setUp()
        self.link("leader-reads-locally")
        self.write("cut.jsonl", json.dumps(CUT) + "\n")
        self.gyre("sweep", *runs.FIRST_FAILURE, "--seeds", "14-40", "--fixed", "-w", "lin-kv", "--bin", "./node", "--node-count", "3",
                  "--concurrency", "6", "--rate", "15", "--time-limit", "2.5", "--faults", "cut.jsonl", "--converge-within", "1",
                  "--recover-within", "0", "--latency", "2", status=1)

    def link(self, bug, before=""):
        self.write("node", f"#!/bin/sh\n{before}\nexec {runs.built('cpp-raft')} {'--bug ' + bug if bug else ''}\n", 0o755)

    def with_other_leader(self):
        """As after an edit that draws one more random number."""
        seed = self.seed()
        for number in range(100, 120):
            self.write("bug.json", json.dumps({**seed, "rules": 1, "config": {**seed["config"], "seed": number}}))
            if self.gyre("replay", "bug.json", "--nearby", "0").status == 0:
                return
        self.fail("every seed elects the same leader")

    @runs.long
    def test_faults_follow_the_leader(self):
        self.gyre("shrink", "--jobs", "1", status=1)
        Message("variants-measured").assert_in(self.gyre("save", "store/latest", "bug.json", "--regression", "--jobs", "1", status=0).out)
        self.assertIsNone(self.replay("--json", status=1).json()["variants"])
        self.with_other_leader()
        Message("single-replay-is-weak").assert_in(self.replay("--nearby", "0", status=0).out)
        latest = os.path.realpath(self.path("store/latest"))
        done = self.replay("--json", status=1)
        Message("still-fails-in-variant").assert_in(done.out)
        variants = done.json()["variants"]
        # The faults are by hand, so only a cue can have moved them. The first variant keeps the seed.
        self.assertEqual((variants["result"], variants["failed_in"]), ("still-fails", 1))
        moved = json.loads(self.read(f"{variants['store']}/run.json"))
        self.assertNotEqual(moved["config"]["faults"][0]["grudge"], self.seed()["config"]["faults"][0]["grudge"])
        Message("reproduced-digest").assert_in(self.gyre("replay", variants["store"], "--strict", status=1).out)
        self.assertEqual(os.path.realpath(self.path("store/latest")), latest)

        os.mkdir(self.path("seeds"))
        seed = self.seed()
        self.write("seeds/bug.json", json.dumps({**seed, "config": {**seed["config"], "bin": "../node"}}))
        (file,) = self.gyre("replay", "seeds", "--json", status=4).json()["files"]
        self.assertEqual((file["valid"], file["variants"]["failed_in"]), (False, 1))

        self.link("")
        done = self.replay("--json", status=0)
        Message("strong-evidence").assert_in(done.out)
        self.assertEqual(done.json()["variants"]["evidence"], "strong")
        self.assertEqual(self.replay("--json", "--nearby", "3", status=0).json()["variants"]["evidence"], "weak")

    @runs.long
    def test_older_files_are_weak_until_they_are_converted(self):
        self.gyre("save", "store/latest", "bug.json", "--regression", "--story", "A stale read.", "--nearby", "0", status=0)
        # An earlier release saved the run as it was stored.
        run = json.loads(self.read("store/latest/run.json"))
        old = {name: value for name, value in self.seed().items() if name != "failure"}
        config = {**old["config"], **{name: run["config"][name] for name in ("overrides", "time-limit")}}
        del config["operations"]
        self.write("bug.json", json.dumps({**old, "config": config, "result": run["result"], "nodes": run["nodes"]}))
        Message("reproduced-digest").assert_in(self.replay(status=1).out)
        self.link("")
        Message("weak-and-unmeasured").assert_in(self.replay("--nearby", "2", status=0).out)
        Message("saved-after-the-fix").assert_in(self.gyre("save", "--update", "store/latest", "bug.json", "--nearby", "2", status=3).err)
        self.assertNotIn("operations", self.seed()["config"])
        self.link("leader-reads-locally")
        self.gyre("save", "--update", "bug.json", "--nearby", "2", status=0)
        seed = self.seed()
        self.assertEqual((seed["story"], seed["expect"]["valid"], seed["failure"]["variants"]), ("A stale read.", True, 2))
        self.assertIn("read", [op["f"] for op in seed["config"]["operations"]])

        self.link("", before="(sleep 0.7; kill -ABRT $$) &")
        Message("different-failure").assert_in(self.replay(status=1).out)
        self.replay("--bisect", "--nearby", "1", status=125)

        self.link("")
        for message, change in ((Message("unknown-operation"), {"f": "erase"}), (Message("operation-too-late"), {"at": 10**12}),
                                (Message("operation-at-other-node"), {"node": "n9"})):
            *rest, last = seed["config"]["operations"]
            self.write("bug.json", json.dumps({**seed, "config": {**seed["config"], "operations": [*rest, {**last, **change}]}}))
            message.assert_in(self.replay(status=254).err)


if __name__ == "__main__":
    unittest.main()
