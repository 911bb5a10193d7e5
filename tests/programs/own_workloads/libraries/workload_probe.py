"""Uses every part of gyre.py. See README.md."""

from __future__ import annotations

import sys
import time
from typing import Any

import gyre


class Probe(gyre.Workload):
    initial = {"n": 0}
    timed = True
    keep_clients = True
    final = [{"f": "total"}]
    nodes = ["up"]
    checker = "set"
    checker_options = {"strict": True}
    definite = (ConnectionRefusedError,)
    tries = count = 0

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": draw.choice(["a", "b"]), "n": draw.integer(3, 7), "id": draw.index, "prior": draw.earlier("a")}

    def step(self, state: Any, op: gyre.Op) -> tuple[Any, Any]:
        if op["f"] == "add":
            return {"n": state["n"] + op["n"]}, op["value"]
        if op["f"] == "pick":
            return state, self.choose([10, 20])
        if op["f"] == "lease":
            return state, self.elapsed(op["since"], op["time"], 1)
        return state, gyre.ANY

    def check(self, history: list[gyre.Op]) -> None:
        if history[0]["f"] == "bad":
            raise gyre.Violation("bad", history[0])
        assert history[0]["f"] != "asserted", "asserted"

    def check_final(self, history: list[gyre.Op], op: gyre.Op) -> None:
        if op["result"] != len(history):
            raise gyre.Violation("wrong total")

    def setup(self, node: str) -> None:
        self.tries += 1
        if self.tries == 1:
            raise OSError("not yet")

    def connect(self, node: str) -> None:
        if node == "down":
            raise OSError("no greeting")

    def invoke(self, node: str, op: gyre.Op) -> Any:
        errors = {"fail": gyre.Fail("sold out"), "unavailable": gyre.Unavailable("503"),
                  "refused": ConnectionRefusedError("refused"), "lost": OSError("lost"),
                  "garbled": OSError("garbled \udcff"), "violation": gyre.Violation("negative")}
        if op["f"] in errors:
            raise errors[op["f"]]
        if op["f"] == "hang":
            time.sleep(1000)
        if op["f"] == "bytes":
            return "\udcff"
        if op["f"] == "count":
            self.count += 1
            return self.count
        return op["values"][0]


if len(sys.argv) > 1:
    getattr(gyre, sys.argv[1])(*sys.argv[2:])
else:
    gyre.main(Probe)
