#!/usr/bin/env python3
"""The workloads of node.py. usage: load.py jobs|wallets"""

from __future__ import annotations

import sys

import gyre


class Jobs(gyre.Workload):
    final = [{"f": "flush"}, {"f": "list"}]

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "add", "job": draw.index}

    def check(self, history: list[gyre.Op]) -> None:
        for op in history:
            if op["outcome"] == "ok" and -1 in op["result"]["jobs"]:
                raise gyre.Violation("a job was invented", op)

    def check_final(self, history: list[gyre.Op], op: gyre.Op) -> None:
        for add in history if op["f"] == "list" else []:
            if add["f"] == "add" and add["outcome"] == "ok" and add["job"] not in op["result"]["jobs"]:
                raise gyre.Violation("a job was never done", add, op)


class Wallets(gyre.Workload):
    checker = "serial"
    checker_options = {"observe": ["look"]}

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "add"}


gyre.main(Jobs if sys.argv[1] == "jobs" else Wallets)
