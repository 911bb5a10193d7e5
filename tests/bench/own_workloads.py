#!/usr/bin/env python3
"""Measures the CPU time of workload programs: compared with an adapter, and for ten times the operations.

The comparison runs lin-kv on etcd. The adapter and the workload program send the same requests with the same code.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import shutil
import statistics
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ETCD = ("etcd --name {node} --initial-cluster {nodes:%s=http://%s:2380} --logger zap --log-outputs stderr "
        "--initial-advertise-peer-urls http://{node}:2380 --listen-peer-urls http://0.0.0.0:2380 "
        "--advertise-client-urls http://{node}:2379 --listen-client-urls http://0.0.0.0:2379")
# Replaces the last line of the adapter.
PROGRAM = """
import gyre
class Registers(gyre.Workload):
    checker = "lin-kv"
    definite = (adapter.DefiniteError,)
    def setup(self, node):
        Client(None, node).prepare()
    def connect(self, node):
        self.client = Client(None, node)
    def invoke(self, node, op):
        key, value = op["value"]
        if op["f"] == "read":
            return [key, self.client.read({"key": key})["value"]]
        if op["f"] == "write":
            return self.client.write({"key": key, "value": value})
        return self.client.cas({"key": key, "from": value[0], "to": value[1]})
gyre.main(Registers)
"""


def timed(*command: object) -> tuple[float, int]:
    """The CPU time in seconds of a valid run, and its number of operations."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    out = subprocess.run([*map(str, command), "--seed", "1", "--json"], check=True, stdout=subprocess.PIPE).stdout
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    used = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    return used, json.loads(out.splitlines()[-1])["operations"]


def compare(title: str, rounds: int, first: list[object], second: list[object]) -> None:
    pairs = [(timed(*first), timed(*second)) for _ in range(rounds)]
    sides = (f"{statistics.median(pair[i][0] for pair in pairs):.2f} s for {pairs[0][i][1]} operations" for i in (0, 1))
    print(f"{title}: {' / '.join(sides)} = {statistics.median(a[0] / b[0] for a, b in pairs):.2f}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    test: list[object] = [options.gyre.resolve(), "test"]
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        for name in ("workloads/sdk/workload/gyre.py", "workloads/adapters/adapter.py", "workloads/adapters/etcd.py",
                     "tests/own_workloads/seats.py", "tests/own_workloads/seatd.py"):
            shutil.copy(ROOT / name, ".")
        adapter = Path("etcd.py").read_text(encoding="utf-8")
        Path("program.py").write_text(adapter[:adapter.index("adapter.main(")] + PROGRAM, encoding="utf-8")
        os.chmod("program.py", 0o755)
        for nodes in (1, 3):
            load = [*test, "--node-count", nodes, "--concurrency", "2n", "--rate", 50, "--time-limit", 10]
            compare(f"etcd, {nodes} nodes, program / adapter", options.rounds,
                    [*load, "-w", "./program.py", "--serve", ETCD], [*load, "-w", "lin-kv", "--bin", "./etcd.py"])
        seats = [*test, "-w", "./seats.py", "--serve", "./seatd.py", "--rate", 50, "--time-limit"]
        compare("seats, ten times the operations", options.rounds, [*seats, 100], [*seats, 10])


if __name__ == "__main__":
    main()
