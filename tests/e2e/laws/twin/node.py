"""The system as a Maelstrom node."""

from __future__ import annotations

import json
import os
import sys

from twin import TYPE_CHECKING, Json
from twin.apps import error
from twin.system import Request, System

if TYPE_CHECKING:
    from twin.system import Respond

CALL_TIMEOUT_S = 0.7


def send_raw(data: bytes) -> None:
    os.write(1, data)


class Node(System):
    def __init__(self) -> None:
        super().__init__()
        self.pending: dict[int, Respond] = {}
        self.last_id = self.restarts * 10**6  # A reply to the previous process must match no call.

    def send(self, dest: str, body: Json) -> None:
        send_raw(json.dumps({"src": self.name, "dest": dest, "body": body}).encode() + b"\n")

    def call(self, peer: str, body: Json, respond: Respond) -> None:
        self.last_id = msg_id = self.last_id + 1
        self.pending[msg_id] = respond
        self.send(peer, {**body, "msg_id": msg_id})
        self.later(CALL_TIMEOUT_S, lambda: self.finish(msg_id, error(504, f"{peer} did not reply")))

    def finish(self, msg_id: int, reply: Json) -> None:
        if msg_id in self.pending:
            self.pending.pop(msg_id)(reply)

    def read(self, src: str, body: Json) -> None:
        def respond(reply: Json) -> None:
            self.send(src, {"in_reply_to": body["msg_id"], **reply})

        if "in_reply_to" in body:
            self.later(0, lambda: self.finish(body.pop("in_reply_to"), body))
        elif body["type"] in ("init", "topology"):
            if not self.name:
                self.start(body["node_id"])
            respond({"type": body["type"] + "_ok"})
        else:
            self.receive(Request(body, respond, send_raw))


def main() -> None:
    node, early = Node(), []
    for line in sys.stdin:
        early.append(json.loads(line))
        # After a restart, a peer's message can arrive before `init`.
        while early and (node.name or early[-1]["body"]["type"] == "init"):
            message = early.pop()
            node.read(message["src"], message["body"])
