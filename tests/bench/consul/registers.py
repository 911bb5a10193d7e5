#!/usr/bin/python3
"""A lin-kv workload for Consul. With BUG=default-reads, reads use the default mode, which is documented to allow stale values."""

from __future__ import annotations

import http.client
import json
import os
import time
from typing import Any

import gyre

READ_MODE = "" if os.environ.get("BUG") == "default-reads" else "&consistent"


def request(node: str, method: str, path: str, body: str | None = None) -> bytes | None:
    connection = http.client.HTTPConnection(node, 8500, timeout=1)
    try:
        connection.request(method, f"/v1/kv/{path}", body)
        response = connection.getresponse()
        if response.status not in (200, 404):
            raise ConnectionError(f"HTTP {response.status}")
        return response.read() if response.status == 200 else None
    finally:
        connection.close()


class Registers(gyre.Workload):
    checker = "lin-kv"
    definite = (ConnectionRefusedError,)

    def setup(self, node: str) -> None:
        time.sleep(1)
        request(node, "PUT", "ready", "1")

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        f = draw.choice(["read", "write"])
        return {"f": f, "value": [draw.index // 64, draw.index if f == "write" else None]}

    def invoke(self, node: str, op: gyre.Op) -> Any:
        key, value = op["value"]
        if op["f"] == "write":
            request(node, "PUT", str(key), json.dumps(value))
            return None
        return [key, json.loads(request(node, "GET", f"{key}?raw{READ_MODE}") or b"null")]


gyre.main(Registers)
