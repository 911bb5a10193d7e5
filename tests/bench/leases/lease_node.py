"""The message loop of the services in this directory."""

from __future__ import annotations

import json
import os
import select
import time

TYPE_CHECKING = False  # Importing typing would slow down every restart.
if TYPE_CHECKING:
    from typing import Any

    Body = dict[str, Any]

UNAVAILABLE, INDEFINITE, NO_SUCH_KEY, PRECONDITION_FAILED = 11, 13, 20, 22
TICK = 1.0


def error(code: int, text: str) -> Body:
    return {"type": "error", "code": code, "text": text}


def append_record(path: str, record: Any) -> None:
    with open(path, "a", encoding="utf-8") as file:
        file.write(json.dumps(record) + "\n")


def read_records(path: str) -> list[Any]:
    if not os.path.exists(path):
        return []
    with open(path, encoding="utf-8") as file:
        return [json.loads(line) for line in file]


class Node:
    """Calls the method on_TYPE for each message, and `tick` once a second."""

    def __init__(self, name: str, bug: str) -> None:
        self.name = name
        self.bug = bug

    def send(self, dest: str, body: Body) -> None:
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def reply(self, client: str, request: Body, response: Body) -> None:
        self.send(client, {**response, "in_reply_to": request["msg_id"]})

    def tick(self) -> None:
        raise NotImplementedError


def serve(first: type[Node], others: type[Node], bugs: tuple[str, ...]) -> None:
    """Runs `first` on n0 and `others` on n1 and n2. The environment variable BUG selects one of `bugs`."""
    bug = os.environ.get("BUG", "")
    if bug and bug not in bugs:
        raise SystemExit(f"BUG must be empty or one of: {', '.join(bugs)}")
    node: Node | None = None
    unread, next_tick = b"", 0.0
    while True:
        if node and time.monotonic() >= next_tick:
            node.tick()
            next_tick = time.monotonic() + TICK
        if not select.select([0], [], [], max(0, next_tick - time.monotonic()) if node else None)[0]:
            continue
        if not (chunk := os.read(0, 65536)):
            return
        *lines, unread = (unread + chunk).split(b"\n")
        for message in map(json.loads, lines):
            src, body = message["src"], message["body"]
            if body["type"] == "init":
                node = (first if body["node_id"] == "n0" else others)(body["node_id"], bug)
                node.reply(src, body, {"type": "init_ok"})
            elif node:
                getattr(node, "on_" + body["type"])(src, body)
