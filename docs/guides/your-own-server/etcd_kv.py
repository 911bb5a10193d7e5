#!/usr/bin/env python3
"""Runs gyre's key-value workload on etcd. --stale and --hasty each introduce a common mistake."""

from __future__ import annotations

import base64
import http.client
import json
import sys
from typing import Any

import gyre


def encoded(value: Any) -> str:
    return base64.b64encode(json.dumps(value).encode()).decode()


def call(node: str, method: str, body: dict[str, Any]) -> Any:
    connection = http.client.HTTPConnection(node, 2379, timeout=10)
    connection.request("POST", f"/v3/kv/{method}", json.dumps(body))
    response = connection.getresponse()
    if response.status != 200:
        raise (gyre.Fail if "--hasty" in sys.argv else OSError)(response.read().decode())
    return json.load(response)


class Etcd(gyre.Workload):
    checker = "lin-kv"
    definite = (ConnectionRefusedError,)

    def setup(self, node: str) -> None:
        call(node, "range", {"key": encoded("any")})

    def invoke(self, node: str, op: gyre.Op) -> Any:
        key, value = op["value"]
        if op["f"] == "read":
            found = call(node, "range", {"key": encoded(key), "serializable": "--stale" in sys.argv}).get("kvs")
            return [key, json.loads(base64.b64decode(found[0]["value"])) if found else None]
        if op["f"] == "write":
            call(node, "put", {"key": encoded(key), "value": encoded(value)})
            return None
        old, new = value
        done = call(node, "txn", {"compare": [{"key": encoded(key), "target": "VALUE", "value": encoded(old)}],
                                  "success": [{"request_put": {"key": encoded(key), "value": encoded(new)}}]})
        if not done.get("succeeded"):
            raise gyre.Fail("the key has another value")
        return None


gyre.main(Etcd)
