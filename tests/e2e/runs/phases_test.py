#!/usr/bin/env python3
"""A wrong response is detected in each phase of a run: the main phase, the final reads and the recovery check."""

import shutil
import unittest

import runs

# Passes the output of a correct node on, and damages the responses to clients between two virtual times.
FILTER = """import json, os, sys, time
start, end = (1893456000 + int(os.environ[name]) / 1e9 for name in ("FROM", "TO"))
def wrong(value):
    if isinstance(value, dict):
        return {key: wrong(each) for key, each in value.items()}
    return value + [10**6] if isinstance(value, list) else 10**6
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if message["dest"][0] == "c" and start <= time.time() < end:
        body |= {name: wrong(body[name]) for name in ("echo", "id", "messages", "value", "balances", "token", "offset", "element")
                 if name in body}
        for op in body.get("txn", []):
            op[2] = op[2] if op[0] != "r" else [10**6] if "append" in os.environ["WORKLOAD"] else 10**6
        for log in body.get("msgs", {}).values():
            log[:] = [[offset, 10**6] for offset, _ in log]
    print(json.dumps(message), flush=True)
"""
NODES = {"bank": "python/bank.py", "broadcast": "cpp-broadcast", "echo": "cpp-echo", "g-counter": "cpp-g-counter", "g-set": "cpp-g-set",
         "kafka": "python/kafka.py", "lin-kv": "cpp-lin-kv-proxy", "lock": "python/primary-lock.py", "long-fork": "cpp-txn-occ",
         "pn-counter": "cpp-pn-counter", "queue": "python/primary-queue.py", "txn-list-append": "cpp-txn-occ",
         "txn-rw-register": "cpp-txn-occ", "unique-ids": "cpp-unique-ids"}
COUNTER = """#!/usr/bin/python3 -BS
import gyre
class Counter(gyre.Workload):
    final = [{"f": "read"}]
    def generate(self, draw):
        return {"f": "read"} if draw.index % 2 else {"f": "add", "delta": 1}
CHECKS
gyre.main(Counter)
"""
MODEL = """
    initial = 0
    def step(self, total, op):
        return (total + 1, {}) if op["f"] == "add" else (total, {"value": total})"""
INVARIANTS = """
    def check(self, history):
        assert all(op.get("result", {}).get("value", 0) <= len(history) for op in history)
    def check_final(self, history, last):
        assert last["result"]["value"] == sum(op["f"] == "add" for op in history)"""
NEEDS_FINAL = """
    def check(self, history):
        assert history[-1]["result"]["value"] == sum(op["f"] == "add" for op in history)"""


class Phases(runs.RunsTestCase):
    def run_with(self, workload, node, start, end, status):
        self.write("filter.py", FILTER)
        self.write("node", f"#!/bin/sh\n{node} | /usr/bin/python3 -S {self.path('filter.py')}\n", 0o755)
        self.write("faults", '{"at": "0.1s", "f": "pause", "nodes": ["n0"], "for": "1ms"}\n')
        return self.gyre("test", "-w", workload, "--bin", "./node", "--node-count", 1, "--concurrency", 2, "--rate", 40, "--time-limit", 1,
                         "--faults", "faults", "--converge-within", 1, "--seed", 1, "--env", f"FROM={start:012}", "--env", f"TO={end:012}",
                         "--env", f"WORKLOAD={workload}", "--", node, status=status)

    def check(self, workload, node):
        self.run_with(workload, node, 0, 0, status=0)
        starts = {}
        for op in self.history(with_recovery=True):
            starts.setdefault("recovery" if op.get("recovery") else "final" if op.get("final") else "main", op["time"])
        self.assertIn("recovery", starts)
        for (phase, start), end in zip(starts.items(), [*list(starts.values())[1:], 10**11]):
            with self.subTest(workload=workload, phase=phase):
                self.run_with(workload, node, start, end, status=1)
                if workload in NODES:
                    self.gyre("check", "store/latest", status=1)

    def test_built_in_workloads(self):
        for workload, node in NODES.items():
            self.check(workload, runs.node(node) if "/" in node else runs.built(node))

    def write_workload(self, checks):
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)
        return self.write("counter.py", COUNTER.replace("CHECKS", checks), 0o755)

    def test_workload_programs(self):
        for checks in MODEL, INVARIANTS:
            self.check(self.write_workload(checks), runs.built("cpp-g-counter"))

    def test_a_check_that_expects_the_final_result_last(self):
        self.run_with(self.write_workload(NEEDS_FINAL), runs.built("cpp-g-counter"), 0, 0, status=0)


if __name__ == "__main__":
    unittest.main()
