"""The system as an HTTP server, and the bank that it calls in the kind `events`."""

from __future__ import annotations

import os
import socket
import threading

from twin import TYPE_CHECKING, Json, mark, read_plan, wire
from twin.apps import error
from twin.system import Request, System

if TYPE_CHECKING:
    from collections.abc import Iterator

    from twin.system import Respond

# Global, so that the sockets stay open after a thread dies or a request is dropped.
listener = socket.socket()
connections: list[socket.socket] = []


class Server(System):
    def call(self, peer: str, body: Json, respond: Respond) -> None:
        is_bank = peer == "bank"
        if is_bank and self.has("sends-long-charges"):
            body = {"receipt": "item " * 2000, **body}

        def run() -> None:
            try:
                reply = wire.ask(peer, body, self.has("encrypts-charges" if is_bank else "uses-tls"), 1,
                                 is_http=not (is_bank and self.has("has-its-own-protocol")))
            except wire.NotSent as cause:
                reply = error(503, str(cause))
            except (OSError, ValueError):
                reply = error(504, f"{peer} did not respond")
            self.later(0, lambda: respond(reply))

        threading.Thread(target=run).start()


def request_of(connection: socket.socket, body: Json) -> Request:
    def send_raw(data: bytes) -> None:
        with connection:
            try:
                connection.sendall(data)
            except OSError:  # The client has left.
                pass

    return Request(body, lambda reply: send_raw(wire.encode(f"HTTP/1.1 {reply.get('status', 200)} -", reply)), send_raw)


def requests(uses_tls: bool) -> Iterator[Request]:
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("", wire.PORT))
    listener.listen(128)
    while True:
        connection = listener.accept()[0]
        connection.settimeout(0.5)
        try:
            connection = wire.encrypt(connection, True) if uses_tls else connection
            body = wire.receive(connection)
        except (OSError, ValueError):
            connection.close()
            continue
        connections[:] = [*connections[-300:], connection]
        yield request_of(connection, body)


def run_bank() -> None:
    orders = set()
    for request in requests("encrypts-charges" in read_plan()["habits"]):
        if request.body["order"] in orders:
            mark("forbidden")
        orders.add(request.body["order"])
        if "has-its-own-protocol" in read_plan()["habits"]:
            request.send_raw(b"{}\n")
        else:
            request.respond({"type": "charge_ok"})


def main() -> None:
    if os.environ["GYRE_NODE"] == "bank":
        run_bank()
    server = Server()
    server.start(os.environ["GYRE_NODE"])
    for request in requests(server.has("uses-tls")):
        server.receive(request)
