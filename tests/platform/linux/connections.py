"""What a program meets when it connects, waits and hangs up."""

import os
import select
import socket
import struct
import time

from row import (PORT, accept_all, at, connect, echo, killed, now, paused, power_off, power_on, result, resumed, row, serving, started, tell,
                 timed)

KEEPALIVE = (socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)


def tcp_options(connection: socket.socket, idle: int = 0, interval: int = 0, count: int = 0, user_timeout: int = 0) -> None:
    """Sets signs of life after `idle` seconds, and the time in ms after which silence ends the connection."""
    for option, value in ((socket.TCP_KEEPIDLE, idle), (socket.TCP_KEEPINTVL, interval), (socket.TCP_KEEPCNT, count),
                          (socket.TCP_USER_TIMEOUT, user_timeout)):
        if value:
            connection.setsockopt(socket.IPPROTO_TCP, option, value)
    if idle:
        connection.setsockopt(*KEEPALIVE)


def datagrams(name: str = "n2", port: int = PORT) -> socket.socket:
    """A socket for datagrams to the machine of that name."""
    client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    client.connect((name, port))
    return client


def take_datagrams() -> None:
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("0.0.0.0", PORT))
    while True:
        data, sender = server.recvfrom(1 << 16)
        server.sendto(data, sender)


def reset(connection: socket.socket) -> None:
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


@row("A connect to a closed port fails with ECONNREFUSED at once.", "ECONNREFUSED after 0 s", n2=accept_all)
def connect_to_closed_port() -> None:
    at(0.5)
    tell(timed(connect, "n2", 9))


@row("A connect to a machine without power fails with EHOSTUNREACH after 3 s.", "EHOSTUNREACH after 3 s",
     n2=accept_all, faults=(power_off(1, "n2"),))
def connect_to_machine_without_power() -> None:
    at(2)
    tell(timed(connect))


@row("A connect returns after one round trip, before the peer's accept returns.", "connected after 1 s", "n2: accepted at 2.5 s",
     latency=0.5, n2=serving(lambda _: tell(f"accepted at {now():.1f} s")))
def accept_returns_after_connect() -> None:
    at(1)
    begun = now()
    connect()
    tell(f"connected after {now() - begun:.1f} s")
    at(4)


@row("A connect to a killed program is refused, and succeeds after the restart.", "ECONNREFUSED after 0 s", "True",
     n2=serving(echo), faults=(killed(1, "n2"), started(3)))
def connect_to_killed_program() -> None:
    at(2)
    tell(timed(connect))
    at(5)
    tell(bool(connect()))


@row("A connect to a paused program succeeds at once, and the response arrives when the program resumes.", "connected after 0 s", "b'x' after 2 s",
     n2=serving(echo), faults=(paused(1, "n2"), resumed(4)))
def connect_to_paused_program() -> None:
    at(2)
    begun = now()
    connection = connect()
    tell(f"connected after {now() - begun:.1f} s")
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("With a full backlog, a connect gets no response.", "TimeoutError after 2 s", n2=lambda: listen_without_accepting(0),
     differs="The listener accepts every connection. Otherwise the kernel would time the retries by the wall clock.")
def connect_to_full_backlog() -> None:
    at(0.5)
    kept = [connect()]
    late = socket.socket()
    late.settimeout(2)
    tell(timed(late.connect, ("n2", PORT)))
    del kept


def listen_without_accepting(backlog: int) -> None:
    server = socket.socket()
    server.bind(("0.0.0.0", PORT))
    server.listen(backlog)
    time.sleep(100)


@row("A nonblocking connect returns EINPROGRESS, and its error is in SO_ERROR when poll reports the socket.",
     "EINPROGRESS", "POLLOUT True, POLLERR True, POLLHUP True", "ECONNREFUSED", n2=accept_all)
def connect_without_blocking() -> None:
    at(0.5)
    client = socket.socket()
    client.setblocking(False)
    tell(result(client.connect, ("10.0.0.2", 9)))
    poll = select.poll()
    poll.register(client, select.POLLOUT)
    event = poll.poll(1000)[0][1]
    tell(", ".join(f"{name} {bool(event & getattr(select, name))}" for name in ("POLLOUT", "POLLERR", "POLLHUP")))
    tell(os.strerror(client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)) == "Connection refused" and "ECONNREFUSED")


@row("After the peer closes, reads return EOF, the first write succeeds, and the second fails with EPIPE.",
     "b''", "1", "EPIPE", n2=serving(lambda connection: connection.close()))
def write_after_peer_closed() -> None:
    at(0.5)
    connection = connect()
    tell(result(connection.recv, 1))
    tell(result(connection.send, b"x"))
    at(1)
    tell(result(connection.send, b"x"))


@row("A connection that the peer resets fails with ECONNRESET once, and then reads return EOF.", "ECONNRESET", "b''",
     n2=serving(reset))
def read_after_reset() -> None:
    at(0.5)
    connection = connect()
    tell(result(connection.recv, 1))
    tell(result(connection.recv, 1))


@row("Killing a program with no unread data closes its connections normally.", "b'' after 2 s", n2=serving(echo),
     faults=(killed(3, "n2"),))
def peer_is_killed() -> None:
    at(1)
    connection = connect()
    tell(timed(connection.recv, 1))


@row("Killing a program with unread data resets its connections.", "ECONNRESET after 2 s", n2=accept_all,
     faults=(killed(3, "n2"),))
def peer_is_killed_with_data_unread() -> None:
    at(1)
    connection = connect()
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("A read keeps waiting when the peer's machine loses power.", "TimeoutError after 10 s", n2=accept_all,
     faults=(power_off(2, "n2"),))
def peer_loses_power() -> None:
    at(1)
    connection = connect()
    connection.settimeout(10)
    tell(timed(connection.recv, 1))


@row("After power returns, a machine responds to data on an old connection with a reset.", "ECONNRESET after 0 s", n2=accept_all,
     faults=(power_off(2, "n2"), power_on(3)))
def peer_had_no_power() -> None:
    at(1)
    connection = connect()
    at(6)
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("Three keepalive probes, 1 s apart after 2 s of silence, end a dead connection after 5 s with ETIMEDOUT.",
     "ETIMEDOUT after 5 s", n2=accept_all, faults=(power_off(1.5, "n2"),))
def keepalive() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, idle=2, interval=1, count=3)
    tell(timed(connection.recv, 1))


@row("TCP_USER_TIMEOUT ends a connection whose data is not acknowledged with ETIMEDOUT.", "ETIMEDOUT after 4 s", n2=accept_all,
     faults=(power_off(2, "n2"),))
def user_timeout() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, user_timeout=4000)
    at(3)
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("With keepalive, TCP_USER_TIMEOUT overrides the number of probes.", "ETIMEDOUT after 4 s", n2=accept_all,
     faults=(power_off(1.5, "n2"),))
def user_timeout_with_keepalive() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, idle=2, interval=1, count=9, user_timeout=4000)
    tell(timed(connection.recv, 1))


@row("A half-closed connection still carries the response.", "b'all 3 bytes'", "b''",
     n2=serving(lambda connection: answer_at_end(connection)))
def half_close() -> None:
    at(0.5)
    connection = connect()
    connection.send(b"abc")
    connection.shutdown(socket.SHUT_WR)
    tell(result(connection.recv, 100))
    tell(result(connection.recv, 100))


def answer_at_end(connection: socket.socket) -> None:
    size = 0
    while data := connection.recv(100):
        size += len(data)
    connection.send(f"all {size} bytes".encode())
    connection.close()


@row("A listener that closes resets the connections that it has not accepted.", "ECONNRESET after 1 s",
     n2=lambda: listen_for(2))
def listener_closes() -> None:
    at(1)
    connection = connect()
    tell(timed(connection.recv, 1))


def listen_for(seconds: float) -> None:
    server = socket.create_server(("0.0.0.0", PORT))
    at(seconds)
    server.close()


@row("A datagram to a closed port is refused, and the next system call on the connected socket reports it.", "1", "ECONNREFUSED after 0 s",
     n2=accept_all)
def datagram_to_closed_port() -> None:
    at(0.5)
    client = datagrams("n2", 9)
    tell(result(client.send, b"x"))
    tell(timed(client.recv, 1))


@row("Datagrams to a killed program are refused.", "b'x' after 0 s", "ECONNREFUSED after 0 s", n2=take_datagrams, faults=(killed(1, "n2"),))
def datagram_to_killed_program() -> None:
    at(0.5)
    client = datagrams()
    client.send(b"x")
    tell(timed(client.recv, 1))
    at(2)
    client.send(b"x")
    tell(timed(client.recv, 1))


@row("A datagram to a machine without power is lost without an error.", "1", "TimeoutError after 5 s", n2=take_datagrams,
     faults=(power_off(1, "n2"),))
def datagram_to_machine_without_power() -> None:
    at(2)
    client = datagrams()
    client.settimeout(5)
    tell(result(client.send, b"x"))
    tell(timed(client.recv, 1))


@row("The side that closed first cannot bind its port again for a minute, unless both sockets have SO_REUSEADDR.", "EADDRINUSE", "ok",
     n2=accept_all)
def port_in_time_wait() -> None:
    at(0.5)
    for reuse in (0, 1):
        first, again = socket.socket(), socket.socket()
        for each in (first, again):
            each.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, reuse)
        first.bind(("0.0.0.0", 7001 + reuse))
        first.connect(("n2", PORT))
        first.close()
        time.sleep(0.5)
        tell(result(again.bind, ("0.0.0.0", 7001 + reuse)))


@row("A connect to an address that no machine has fails with EHOSTUNREACH after 3 s.", "EHOSTUNREACH after 3 s", n2=accept_all,
     differs="It fails with EACCES at once and is reported, because it is usually a mistake in the test.")
def connect_to_absent_machine() -> None:
    at(0.5)
    tell(timed(connect, "10.0.0.9"))
