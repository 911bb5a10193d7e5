#!/usr/bin/python3
"""A ledger on n0, with gateways on n1 and n2. ledger.py is its workload.

A gateway repeats each request until the ledger responds. The ledger detects repeated requests by their session and
sequence number, and forgets a session after five minutes without a message.
"""

from __future__ import annotations

import os
import time

from lease_node import INDEFINITE, TYPE_CHECKING, UNAVAILABLE, Node, append_record, error, read_records, serve

if TYPE_CHECKING:
    from lease_node import Body

SESSION_TIMEOUT = 300.0
KEEPALIVE = 10.0
MAX_PENDING = 32
LEDGER = "n0"


class Ledger(Node):
    def __init__(self, name: str, bug: str) -> None:
        super().__init__(name, bug)
        self.entries: list[int] = []
        self.applied: dict[int, set[int]] = {}  # The sequence numbers of each open session.
        self.deadlines: dict[int, float] = {}
        self.last_session = 0
        self.clock = time.time if bug == "wall-clock" else time.monotonic
        self.latest = self.clock()
        for record in read_records("log"):
            self.apply(record)

    def apply(self, record: Body) -> None:
        session = record["session"]
        if record["type"] == "open":
            self.last_session = session
            self.applied[session] = set()
            self.deadlines[session] = self.clock() + SESSION_TIMEOUT
        elif record["type"] == "expire":
            del self.applied[session], self.deadlines[session]
        else:
            self.entries.append(record["entry"])
            if session:
                self.applied[session].add(record["sequence"])

    def commit(self, record: Body) -> None:
        append_record("log", record)
        self.apply(record)

    def tick(self) -> None:
        self.latest = max(self.latest, self.clock())
        for session in [session for session in self.deadlines if self.deadlines[session] < self.latest]:
            self.commit({"type": "expire", "session": session})

    def on_open(self, src: str, body: Body) -> None:
        self.commit({"type": "open", "session": self.last_session + 1})
        self.send(src, {"type": "opened", "session": self.last_session, "nonce": body["nonce"]})

    def on_keepalive(self, src: str, body: Body) -> None:
        self.tick()
        if body["session"] in self.deadlines:
            self.deadlines[body["session"]] = self.clock() + SESSION_TIMEOUT
        else:
            self.send(src, {"type": "expired", "session": body["session"]})

    def on_request(self, src: str, body: Body) -> None:
        self.on_keepalive(src, body)
        session, sequence, request = body["session"], body["sequence"], body["request"]
        if session not in self.applied:
            return
        if request["type"] == "append" and sequence not in self.applied[session]:
            self.commit({"type": "append", "session": session, "sequence": sequence, "entry": request["entry"]})
        self.send(src, {"type": "response", "session": session, "sequence": sequence, "response": self.response(request)})

    def on_append(self, client: str, request: Body) -> None:
        self.commit({"type": "append", "session": None, "entry": request["entry"]})
        self.on_read(client, request)

    def on_read(self, client: str, request: Body) -> None:
        self.reply(client, request, self.response(request))

    def response(self, request: Body) -> Body:
        return {"type": "append_ok"} if request["type"] == "append" else {"type": "read_ok", "entries": self.entries}


class Gateway(Node):
    def __init__(self, name: str, bug: str) -> None:
        super().__init__(name, bug)
        self.session: int | None = None
        self.nonce = os.urandom(8).hex()  # Identifies the current attempt to open a session.
        self.sequence = 0
        self.pending: dict[int, tuple[str, Body]] = {}
        self.next_keepalive = 0.0

    def tick(self) -> None:
        now = time.monotonic()
        if self.session is None:
            self.send(LEDGER, {"type": "open", "nonce": self.nonce})
            return
        for sequence in self.pending:
            self.transmit(sequence)
        if now >= self.next_keepalive:
            self.next_keepalive = now + KEEPALIVE
            self.send(LEDGER, {"type": "keepalive", "session": self.session})

    def transmit(self, sequence: int) -> None:
        self.send(LEDGER, {"type": "request", "session": self.session, "sequence": sequence, "request": self.pending[sequence][1]})

    def on_append(self, client: str, request: Body) -> None:
        if self.session is None or len(self.pending) >= MAX_PENDING:
            self.reply(client, request, error(UNAVAILABLE, "no session" if self.session is None else "too many requests"))
            return
        self.sequence += 1
        self.pending[self.sequence] = (client, request)
        self.transmit(self.sequence)

    on_read = on_append

    def on_response(self, _: str, body: Body) -> None:
        if body["session"] == self.session and body["sequence"] in self.pending:
            self.reply(*self.pending.pop(body["sequence"]), body["response"])

    def on_opened(self, _: str, body: Body) -> None:
        if self.session is None and body["nonce"] == self.nonce:
            self.session = body["session"]

    def on_expired(self, _: str, body: Body) -> None:
        if body["session"] != self.session:
            return
        if self.bug != "twice":
            for client, request in self.pending.values():
                self.reply(client, request, error(INDEFINITE, "the session has expired"))
            self.pending.clear()
        if self.bug != "no-reopen":
            self.session, self.nonce = None, os.urandom(8).hex()


serve(Ledger, Gateway, ("no-reopen", "wall-clock", "twice"))
