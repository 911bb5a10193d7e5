#!/usr/bin/python3
"""A primary/backup store for lin-kv. The arbiter n0 grants a lease of 60 s to one of the replicas n1 and n2.

The primary serves reads from its own copy while it holds the lease, and commits a write once the backup has it. The
arbiter promotes the backup after the lease has expired, and removes a backup that has not responded for as long.
"""

from __future__ import annotations

import json
import os
import time

from lease_node import NO_SUCH_KEY, PRECONDITION_FAILED, TYPE_CHECKING, UNAVAILABLE, Node, error, serve

if TYPE_CHECKING:
    from lease_node import Body

LEASE = 60.0
MARGIN = 3.0  # The primary gives up its lease this much earlier, which covers clock drift.
HEARTBEAT = 5.0
MAX_WAITING = 64
ARBITER = "n0"
PEER = {"n1": "n2", "n2": "n1"}
FIRST_VIEW = {"epoch": 1, "primary": "n1", "has_backup": True, "is_synced": True}


def load(path: str, default: Body) -> Body:
    if not os.path.exists(path):
        return default
    with open(path, encoding="utf-8") as file:
        return dict(json.load(file))


def save(path: str, value: Body) -> None:
    with open(path + ".new", "w", encoding="utf-8") as file:
        file.write(json.dumps(value))
    os.replace(path + ".new", path)


class Member(Node):
    """Any node accepts client requests, and forwards them to the primary of its view."""

    view: Body = FIRST_VIEW

    def on_read(self, client: str, request: Body) -> None:
        if self.view["primary"] == self.name:
            self.execute(client, request)
        else:
            self.send(self.view["primary"], {"type": "forward", "client": client, "request": request})

    on_write = on_cas = on_read

    def on_response(self, _: str, body: Body) -> None:
        self.reply(body["client"], body["request"], body["response"])

    def execute(self, client: str, request: Body, via: str = "") -> None:
        raise NotImplementedError


class Arbiter(Member):
    def __init__(self, name: str, bug: str) -> None:
        super().__init__(name, bug)
        self.view = load("view", FIRST_VIEW)
        self.granted = time.monotonic()  # The last grant may have been just before a restart.

    def tick(self) -> None:
        pass

    def change(self, primary: str, has_backup: bool) -> None:
        self.view = {"epoch": self.view["epoch"] + 1, "primary": primary, "has_backup": has_backup, "is_synced": False}
        save("view", self.view)

    def on_heartbeat(self, src: str, body: Body) -> None:
        view = self.view
        if src != view["primary"]:
            if time.monotonic() - self.granted > LEASE and (view["is_synced"] or self.bug == "stale-backup"):
                self.change(src, has_backup=False)
        elif body["epoch"] == view["epoch"]:
            if body["reaches_peer"] != view["has_backup"]:
                self.change(src, body["reaches_peer"])
            elif view["has_backup"] and body["has_committed"] and not view["is_synced"]:
                self.view = {**view, "is_synced": True}
                save("view", self.view)
        if src == self.view["primary"]:
            self.granted = time.monotonic()
        self.send(src, {"type": "view", "view": self.view, "sent": body["sent"]})


class Replica(Member):
    def __init__(self, name: str, bug: str) -> None:
        super().__init__(name, bug)
        self.view = {**FIRST_VIEW, "epoch": 0}
        self.state = load("state", {"version": [0, 0], "data": {}})  # A version is [epoch, counter]. Never changed in place.
        self.committed: Body | None = None
        self.in_flight: Body | None = None
        self.waiting: list[tuple[list[int], str, Body]] = []
        self.lease_end = self.next_heartbeat = 0.0
        self.last_ack: float | None = None

    def is_primary(self) -> bool:
        return bool(self.view["primary"] == self.name and self.state["version"][0] == self.view["epoch"] > 0)

    def tick(self) -> None:
        now = time.monotonic()
        if self.is_primary():
            self.replicate()
        if now >= self.next_heartbeat:
            self.next_heartbeat = now + HEARTBEAT
            self.send(ARBITER, {"type": "heartbeat", "sent": now, "epoch": self.view["epoch"],
                                "has_committed": self.committed is not None,
                                "reaches_peer": self.last_ack is not None and now - self.last_ack < LEASE})

    def on_view(self, _: str, body: Body) -> None:
        view = body["view"]
        if view["epoch"] < max(self.view["epoch"], self.state["version"][0]):
            return
        is_new, self.view = view["epoch"] > self.view["epoch"], view
        if is_new:
            self.committed, self.in_flight, self.waiting = None, None, []
            self.last_ack = time.monotonic() if view["has_backup"] else None
            self.send("c0", {"type": "leads" if view["primary"] == self.name else "follows"})
        if view["primary"] == self.name:
            self.lease_end = max(self.lease_end, body["sent"] + LEASE - MARGIN)
            if is_new:
                self.update(self.state["data"])

    def on_forward(self, src: str, body: Body) -> None:
        self.execute(body["client"], body["request"], src)

    def execute(self, client: str, request: Body, via: str = "") -> None:
        def answer(response: Body) -> Body:
            return {"type": "response", "client": client, "request": {"msg_id": request["msg_id"]}, "response": response}

        key = str(request["key"])
        has_lease = time.monotonic() < self.lease_end or self.bug == "no-expiry"
        if not self.is_primary() or not has_lease or self.committed is None:
            self.respond(via, answer(error(UNAVAILABLE, "not the primary")))
        elif request["type"] == "read":
            data = self.committed["data"]
            self.respond(via, answer({"type": "read_ok", "value": data[key]} if key in data else error(NO_SUCH_KEY, "no such key")))
        elif len(self.waiting) >= MAX_WAITING:
            self.respond(via, answer(error(UNAVAILABLE, "the backup does not respond")))
        else:
            data, response = self.apply(key, request)
            self.waiting.append((self.next_version(), via, answer(response)))
            self.update(data)

    def apply(self, key: str, request: Body) -> tuple[Body, Body]:
        """Returns the new data and the response."""
        data = self.state["data"]
        if request["type"] == "write":
            return {**data, key: request["value"]}, {"type": "write_ok"}
        if key not in data:
            return data, error(NO_SUCH_KEY, "no such key")
        if data[key] != request["from"]:
            return data, error(PRECONDITION_FAILED, "the key has another value")
        return {**data, key: request["to"]}, {"type": "cas_ok"}

    def respond(self, via: str, body: Body) -> None:
        if via:
            self.send(via, body)
        else:
            self.on_response(self.name, body)

    def next_version(self) -> list[int]:
        return [self.view["epoch"], self.state["version"][1] + 1]

    def update(self, data: Body) -> None:
        self.state = {"version": self.next_version(), "data": data}
        if self.view["has_backup"] or self.bug != "rollback":
            save("state", self.state)
        if not self.view["has_backup"]:
            self.commit(self.state)
        elif self.in_flight is None:
            self.replicate()

    def replicate(self) -> None:
        """Sends the whole state, or repeats the unacknowledged message. This also detects a peer that has returned."""
        self.in_flight = self.in_flight or self.state
        self.send(PEER[self.name], {"type": "state", "state": self.in_flight})

    def on_state(self, src: str, body: Body) -> None:
        if body["state"]["version"] > self.state["version"]:
            self.state = body["state"]
            save("state", self.state)
        if body["state"]["version"] == self.state["version"]:
            self.send(src, {"type": "ack", "version": self.state["version"]})

    def on_ack(self, _: str, body: Body) -> None:
        if not self.is_primary() or self.in_flight is None or body["version"] != self.in_flight["version"]:
            return
        self.last_ack = time.monotonic()
        acknowledged, self.in_flight = self.in_flight, None
        if self.view["has_backup"]:
            self.commit(acknowledged)
            if acknowledged is not self.state:
                self.replicate()

    def commit(self, state: Body) -> None:
        self.committed = state
        while self.waiting and self.waiting[0][0] <= state["version"]:
            self.respond(*self.waiting.pop(0)[1:])


serve(Arbiter, Replica, ("no-expiry", "stale-backup", "rollback"))
