#!/usr/bin/python3
"""The workload of app.py: each acknowledged number stays."""

from __future__ import annotations

import contextlib
import http.client
import json
from typing import Any

import gyre


def ask(node: str, method: str, path: str) -> Any:
    with contextlib.closing(http.client.HTTPConnection(node, 8000, timeout=4)) as connection:
        connection.request(method, path)
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(f"HTTP {response.status}")
        return json.load(response)


class Entries(gyre.Workload):
    final = ({"f": "read"},)

    def setup(self, node: str) -> None:
        ask(node, "GET", "/")

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "add", "entry": draw.index}

    def invoke(self, node: str, op: gyre.Op) -> Any:
        return ask(node, "POST", f"/{op['entry']}") if op["f"] == "add" else ask(node, "GET", "/")

    def check_final(self, history: list[gyre.Op], read: gyre.Op) -> None:
        for op in history:
            if op["f"] == "add" and op["outcome"] == "ok" and op["entry"] not in read["result"]:
                raise gyre.Violation("an acknowledged entry is lost", op)


gyre.main(Entries)
