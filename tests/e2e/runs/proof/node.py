#!/usr/bin/env python3
"""A Maelstrom node for proof_test.py. The file `design` next to it names the system and its behavior."""

from __future__ import annotations

import json
import os
import sys
import time
from typing import Any

Json = dict[str, Any]
with open(os.path.join(os.path.dirname(__file__), "design"), encoding="utf-8") as design:
    SYSTEM, BEHAVIOR = design.read().split()
DELAY_S = {"late": 60, "lagging": 2}.get(BEHAVIOR, 0)
accepted: list[tuple[float, Any]] = []
flushed: list[int] = []


def visible() -> list[Any]:
    return [item for since, item in accepted if since + DELAY_S <= time.time()]


def jobs(body: Json) -> Json:
    """A job is listed after the next flush."""
    if body["type"] == "add" and (BEHAVIOR, body["job"]) != ("loses", 2):
        accepted.append((time.time(), body["job"]))
    if body["type"] == "flush":
        flushed[:] = visible()
    if body["type"] == "list" and BEHAVIOR == "invents" and -1 not in visible():
        accepted.append((0, -1))
        return {"jobs": [-1]}
    return {"jobs": [job for job in flushed if job >= 0]}


def log(body: Json) -> Json:
    """A poll returns one message in all."""
    if body["type"] == "send":
        offset = sum(key == body["key"] for _, (key, _, _) in accepted)
        accepted.append((time.time(), (body["key"], offset, body["msg"])))
        return {"offset": offset}
    if body["type"] == "poll":
        found = [(key, [[offset, message]]) for key, offset, message in visible()
                 if body["offsets"].get(key) == offset and (BEHAVIOR != "loses" or offset < 2)]
        return {"msgs": dict(found[:1])}
    return {"offsets": {}} if body["type"] == "list_committed_offsets" else {}


def wallets(body: Json) -> Json:
    """Each wallet opens with a bonus. A correct node has its term in each response."""
    with open("journal", "a+", encoding="utf-8") as file:
        if body["type"] in ("add", "init"):
            file.write(json.dumps([body.get("key"), sum(key is None for key, _ in accepted_of(file))]) + "\n")
        entries = accepted_of(file)
    term = sum(key is None for key, _ in entries)
    own = [since for key, since in entries if key == body.get("key")]
    bonus = {"forgets": 10 if term == 1 else 0, "inflates": 10 * min(own, default=term)}.get(BEHAVIOR, 10)
    revision = len(entries) - term if BEHAVIOR == "counts-writes" else 0
    if BEHAVIOR == "alternates":
        return {"coins": len(own), "leader": ("east", "west")[term % 2]}
    return {"coins": len(own), "bonus": bonus, "term": term, "instance": f"app-{os.getpid()}-{term}", "revision": revision}


def accepted_of(file: Any) -> list[Any]:
    file.seek(0)
    return [json.loads(line) for line in file]


def send(src: str, dest: str, body: Json) -> None:
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def serve() -> None:
    asked: list[Json] = []
    for message in map(json.loads, sys.stdin):
        node, body = message["dest"], message["body"]
        if body["type"] == "generate":  # has no timeout, since the service cannot be cut off
            asked.append(message)
            send(node, "lin-tso", {"type": "ts", "msg_id": len(asked)})
            continue
        if body["type"] == "ts_ok":
            message, result = asked[body["in_reply_to"] - 1], {"id": body["ts"]}
        elif body["type"] == "init" and SYSTEM != "wallets":
            result = {}
        else:
            result = {"jobs": jobs, "log": log, "wallets": wallets}[SYSTEM](body)
        request = message["body"]
        send(node, message["src"], {**result, "type": request["type"] + "_ok", "in_reply_to": request["msg_id"]})


serve()
