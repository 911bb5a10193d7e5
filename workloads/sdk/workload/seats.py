#!/usr/bin/env python3
"""A workload for a seat reservation service: what its clients do, and what a correct service would answer."""

from __future__ import annotations

import http.client
from typing import Any

import gyre


class Seats(gyre.Workload):
    # After any other exception in invoke, the operation may or may not have taken effect.
    definite = (ConnectionRefusedError,)

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": draw.choice(["hold", "release"]), "key": draw.integer(0, 2), "who": draw.choice(["ann", "bob"])}

    def invoke(self, node: str, op: gyre.Op) -> int:
        connection = http.client.HTTPConnection(node, 8000, timeout=2)
        connection.request("POST", f"/{op['f']}/{op['key']}/{op['who']}")
        return connection.getresponse().status

    initial = None  # The model of one key: who holds the seat.

    def step(self, holder: str | None, op: gyre.Op) -> tuple[Any, int]:
        if op["f"] == "hold":
            return (op["who"], 200) if holder is None else (holder, 409)
        return (None, 200) if holder == op["who"] else (holder, 409)


gyre.main(Seats)
