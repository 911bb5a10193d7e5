#!/usr/bin/python3
"""The workload of sessions.py: the ledger has each acknowledged entry, and has no entry twice."""

from __future__ import annotations

from collections import Counter

import gyre


class Ledger(gyre.Workload):
    final = ({"f": "read"},)

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "append", "entry": draw.index}

    def check_final(self, history: list[gyre.Op], read: gyre.Op) -> None:
        copies = Counter(read["result"]["entries"])
        allowed = {"ok": (1,), "fail": (0,), "unknown": (0, 1)}
        for op in history:
            if op["f"] == "append" and copies[op["entry"]] not in allowed[op["outcome"]]:
                raise gyre.Violation(f"the ledger has {copies[op['entry']]} copies of entry {op['entry']}", op)


gyre.main(Ledger)
