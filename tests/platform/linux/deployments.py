"""Connection resets, limited bandwidth, graceful stops and new addresses."""

import os
import signal
import socket
import time

from row import accept_all, at, connect, echo, fault, now, result, row, serving, tell, timed

RESET = (fault(2, "start-resets", nodes=["n2"]),)
REPLACED = (fault(2, "remove", nodes=["n2"]), fault(4, "recreate"))


def read_once(connection: socket.socket) -> None:
    tell(result(connection.recv, 1))


def read_all(connection: socket.socket) -> None:
    while connection.recv(1 << 16):
        pass
    connection.close()


def say_goodbye() -> None:
    connection = socket.create_server(("0.0.0.0", 7000)).accept()[0]

    def on_sigterm(*_: object) -> None:
        connection.sendall(b"bye")
        os._exit(0)

    signal.signal(signal.SIGTERM, on_sigterm)
    time.sleep(100)


@row("A reset fails the pending read at both ends. A later write fails with EPIPE, and a new connection works.",
     "ECONNRESET after 1 s", "EPIPE", "ok", "n2: ECONNRESET", faults=RESET, n2=serving(read_once))
def reset_while_reading() -> None:
    at(1)
    connection = connect()
    tell(timed(connection.recv, 1))
    tell(result(connection.send, b"x"))
    at(3)
    tell(result(lambda: connect().detach() and None))


@row("After a reset of an idle connection, the first write fails with ECONNRESET, and a read returns the end of the stream.",
     "ECONNRESET", "b''", faults=RESET, n2=accept_all)
def reset_while_idle() -> None:
    at(1)
    connection = connect()
    at(3)
    tell(result(connection.send, b"x"))
    tell(result(connection.recv, 1))


@row("A link with 100,000 bytes per second carries 400,000 bytes in 4 s.", "done after 4 s", n2=serving(read_all),
     faults=(fault(0.5, "start-lag", nodes=["n1"], way="out-of", **{"bytes-per-second": 100_000}),))
def limited_bandwidth() -> None:
    at(1)
    connection = connect()
    connection.sendall(bytes(400_000))
    connection.shutdown(socket.SHUT_WR)
    connection.recv(1)
    tell(f"done after {now() - 1:.1f} s")


@row("Latency on one link does not delay another link.", "b'x' after 1 s", "b'x' after 0 s", n2=serving(echo), n3=serving(echo),
     faults=(fault(2, "start-lag", nodes=["n1"], way="out-of", peers=["n2"], by=10**9),), within=0.3)
def latency_of_one_link() -> None:
    at(1)
    connections = [connect("n2"), connect("n3")]
    at(3)
    for connection in connections:
        connection.send(b"x")
        tell(timed(connection.recv, 1))


@row("Data that a SIGTERM handler sends arrives before the end of the stream.", "b'bye' after 1 s", "b''",
     faults=(fault(2, "stop", nodes=["n2"]),), n2=say_goodbye)
def graceful_stop() -> None:
    at(1)
    connection = connect()
    tell(timed(connection.recv, 10))
    tell(result(connection.recv, 10))


@row("After a replacement, a connect to the old address fails with EHOSTUNREACH, and the name leads to the new address.",
     "EHOSTUNREACH after 3 s", "10.0.0.3", faults=REPLACED, n2=accept_all)
def old_address() -> None:
    old = socket.gethostbyname("n2")
    at(6)
    tell(timed(connect, old))
    tell(connect().getpeername()[0])


@row("While the ARP entry of the old address is cached, a connect to that address gets no response.", "TimeoutError after 6 s",
     faults=REPLACED, n2=accept_all, differs="gyre treats the ARP entry as expired, so the connect fails with EHOSTUNREACH after 3 s")
def old_address_cached() -> None:
    at(1)
    old = connect().getpeername()
    at(6)
    tell(timed(socket.create_connection, old, 6))
