#!/usr/bin/env python3
"""A watch on etcd must deliver every change from its start revision on, unless that revision was compacted."""

from __future__ import annotations

import base64
import http.client
import json
from typing import Any

import gyre


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def post(node: str, path: str, **request: Any) -> http.client.HTTPResponse:
    connection = http.client.HTTPConnection(node, 2379, timeout=2)
    connection.request("POST", f"/v3/{path}", json.dumps(request))
    response = connection.getresponse()
    if response.status != 200:
        raise OSError(response.read().decode())
    return response


def revision_of(response: http.client.HTTPResponse) -> int:
    return int(json.load(response)["header"]["revision"])


def watch(node: str, start: int) -> list[int] | None:
    """The revisions of all events up to a marker that it writes. None if `start` was compacted."""
    end = revision_of(post(node, "kv/put", key=encoded("marker")))
    stream = post(node, "watch", create_request={"key": encoded("a"), "range_end": encoded("z"), "start_revision": start})
    revisions: list[int] = []
    while end not in revisions:
        response = json.loads(stream.readline()).get("result")
        if response is None:
            raise OSError("the watch broke")
        if "compact_revision" in response:
            return None
        revisions += [int(event["kv"]["mod_revision"]) for event in response.get("events", [])]
    return revisions


class Watches(gyre.Workload):
    definite = (ConnectionRefusedError,)

    def setup(self, node: str) -> None:
        post(node, "kv/range", key=encoded("a"))

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        f = draw.choice(["put", "delete", "compact", "watch"])
        if f in ("put", "delete"):
            return {"f": f, "name": draw.choice(["a", "b"])}
        earlier = draw.earlier(draw.choice(["put", "delete", "compact"]))
        return {"f": f, "revision": earlier and earlier["result"] or 1}

    def invoke(self, node: str, op: gyre.Op) -> Any:
        """A change returns its revision, or None if it changed nothing."""
        if op["f"] == "put":
            return revision_of(post(node, "kv/put", key=encoded(op["name"])))
        if op["f"] == "delete":
            response = json.load(post(node, "kv/deleterange", key=encoded(op["name"])))
            return int(response["header"]["revision"]) if "deleted" in response else None
        if op["f"] == "compact":
            post(node, "kv/compaction", revision=op["revision"], physical=True)
            return op["revision"]
        return watch(node, op["revision"])

    def check(self, history: list[gyre.Op]) -> None:
        done = [op for op in history if op.get("result")]
        changes = {op["result"]: op for op in done if op["f"] in ("put", "delete")}
        for op in (op for op in done if op["f"] == "watch"):
            for missed in sorted(changes.keys() & set(range(op["revision"], op["result"][-1])) - set(op["result"])):
                raise gyre.Violation(f"a watch missed the {changes[missed]['f']} at revision {missed}", changes[missed], op)


gyre.main(Watches)
