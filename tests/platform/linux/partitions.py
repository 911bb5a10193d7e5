"""What a program meets when machines do not hear each other, one way or both, or packets are lost."""

import errno
import select
import socket
import threading
import time

from connections import datagrams, take_datagrams, tcp_options
from row import PORT, accept_all, apart, at, connect, deaf, echo, joined, killed, now, power_off, result, row, serving, started, tell, timed


def say_when(connection: socket.socket) -> None:
    """Tells when something comes, and when the end does."""
    while data := connection.recv(1 << 16):
        tell(f"{len(data)} bytes at {now():.1f} s")
    tell(f"the end at {now():.1f} s")


def send_lines(connection: socket.socket, until: float) -> None:
    """A line each 50 ms, each in a packet of its own."""
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    while now() < until:
        connection.sendall(f"{now():.2f}\n".encode())
        time.sleep(0.05)


def tell_gap(connection: socket.socket) -> None:
    """Tells of lines with the times at which they were sent: the longest time in which none came, and the end."""
    came, longest, last = now(), (0.0, 0.0), ""
    for last in connection.makefile():
        longest = max(longest, (now() - came, came))
        came = now()
    tell(f"nothing from {longest[1]:.1f} s on for {longest[0]:.1f} s")
    tell(f"the last line was sent at {float(last):.1f} s")


@row("A connect across a partition fails with ETIMEDOUT after more than 2 minutes.", "ETIMEDOUT after 133 s", n2=accept_all,
     faults=(apart(1),))
def connect_into_partition() -> None:
    at(2)
    tell(timed(connect))


@row("A connect is retried after 1, 2, 3, 4, 5 and 7 s, and succeeds with the first retry after the partition.", "connected after 2 s", "connected after 5 s",
     n2=accept_all, faults=(apart(1), joined(3.5), apart(6), joined(11.5)))
def connect_is_tried_again() -> None:
    for begin in (2, 7):
        at(begin)
        connect()
        tell(f"connected after {now() - begin:.1f} s")


@row("If the SYN arrives but the SYN-ACK does not, both connect and accept wait.", "connected after 3 s", "n2: accepted at 5 s",
     n2=serving(lambda _: tell(f"accepted at {now():.1f} s")), faults=(deaf(1, n1="n2"), joined(4.5)))
def connect_without_answers() -> None:
    at(2)
    connect()
    tell(f"connected after {now() - 2:.1f} s")
    time.sleep(0.5)


@row("An idle connection does not notice a partition.", "b'x' after 0 s", n2=serving(echo), faults=(apart(2), joined(8)))
def idle_connection() -> None:
    at(1)
    connection = connect()
    at(9)
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("Data sent during a partition arrives with the first retransmission after it: 0.2, 0.4, 0.8, 1.6 and 3.2 s after the send.",
     "b'x' after 3 s", n2=serving(echo), faults=(apart(2), joined(5)), within=0.6)
def data_sent_into_partition() -> None:
    at(1)
    connection = connect()
    at(3)
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("If acknowledgements do not return, a stream stalls.", "n2: nothing from 3.4 s on for 3 s", "n2: the last line was sent at 12 s",
     n2=serving(tell_gap), faults=(deaf(3, n1="n2"), joined(6)), within=1)
def stream_without_acknowledgements() -> None:
    at(1)
    connection = connect()
    send_lines(connection, 12)
    connection.close()
    time.sleep(0.5)


@row("If acknowledgements do not return, TCP_USER_TIMEOUT ends the connection with ETIMEDOUT.", "ETIMEDOUT", "after 3 s", n2=accept_all,
     faults=(deaf(3, n1="n2"),), within=1)
def user_timeout_without_acknowledgements() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, user_timeout=2000)
    tell(result(send_lines, connection, 12))
    tell(f"after {now() - 3:.1f} s")


@row("If acknowledgements do not return, data is retransmitted repeatedly but delivered once.", "b'x' after 2 s", "TimeoutError after 4 s",
     n2=serving(lambda connection: send_at(3, connection)), faults=(deaf(2, n2="n1"), joined(6)))
def copies_are_dropped() -> None:
    at(1)
    connection = connect()
    tell(timed(connection.recv, 9))
    connection.settimeout(4)
    tell(timed(connection.recv, 9))


def send_at(second: float, connection: socket.socket) -> None:
    at(second)
    connection.send(b"x")


@row("A close during a partition reaches the peer after the partition heals.", "0.0 s", "n2: the end at 6 s", n2=serving(say_when), faults=(apart(2), joined(5)),
     within=1)
def close_in_partition() -> None:
    at(1)
    connection = connect()
    at(3)
    connection.close()
    tell(f"{now() - 3:.1f} s")
    at(9)


@row("If a program is killed during a partition, its peers see EOF after the partition heals.", "b'' after 6 s", n2=serving(echo),
     faults=(apart(2), killed(3, "n2"), joined(5)), within=1)
def killed_behind_partition() -> None:
    at(1)
    connection = connect()
    tell(timed(connection.recv, 1))


@row("A reset is sent once. If it is lost, the next data triggers another.", "TimeoutError after 6 s", "ECONNRESET after 0 s", n2=accept_all,
     faults=(apart(2), killed(3, "n2"), joined(4)))
def reset_is_lost() -> None:
    at(1)
    connection = connect()
    connection.send(b"x")
    connection.settimeout(6)
    tell(timed(connection.recv, 1))
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("Writes into a partition succeed until the buffers are full, and then wait.", "True", "EAGAIN", "all 8000000 bytes", n2=serving(lambda c: count(c)),
     faults=(apart(2), joined(6)))
def writes_fill_buffers() -> None:
    at(1)
    connection = connect()
    at(3)
    connection.setblocking(False)
    sent = 0
    try:
        while sent < 8_000_000:
            sent += connection.send(bytes(min(100_000, 8_000_000 - sent)))
    except BlockingIOError:
        pass
    tell(sent > 10_000)
    tell(result(connection.send, b"x") if sent < 8_000_000 else "all")
    connection.setblocking(True)
    connection.sendall(bytes(8_000_000 - sent))
    connection.shutdown(socket.SHUT_WR)
    tell(connection.recv(100).decode())


def count(connection: socket.socket) -> None:
    size = 0
    while data := connection.recv(1 << 20):
        size += len(data)
    connection.sendall(f"all {size} bytes".encode())


@row("Datagrams sent during a partition are lost without an error.", "1", "TimeoutError after 4 s", "b'y' after 0 s", n2=take_datagrams,
     faults=(apart(1), joined(3)))
def datagrams_into_partition() -> None:
    at(2)
    client = datagrams()
    client.settimeout(4)
    tell(result(client.send, b"x"))
    tell(timed(client.recv, 1))
    client.send(b"y")
    tell(timed(client.recv, 1))


@row("In a one-way partition, a datagram arrives but its response does not.", "TimeoutError after 1 s", "n2: x", n2=lambda: hear_datagram(), faults=(deaf(1, n1="n2"),))
def datagram_without_answer() -> None:
    at(2)
    client = datagrams()
    client.settimeout(1)
    client.send(b"x")
    tell(timed(client.recv, 1))


def hear_datagram() -> None:
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("0.0.0.0", PORT))
    data, sender = server.recvfrom(10)
    tell(data.decode())
    server.sendto(data, sender)


@row("Two machines that are partitioned from each other both reach a third.", "TimeoutError", "b'x' after 0 s", n2=serving(echo), n3=serving(echo),
     faults=(apart(1),))
def third_machine() -> None:
    at(2)
    client = socket.socket()
    client.settimeout(1)
    tell(result(client.connect, ("n2", PORT)))
    connection = connect("n3")
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("A poll reports nothing during a partition until the connection times out.", "nothing", "POLLIN True, POLLERR True, POLLHUP True", "after 3 s",
     n2=accept_all, faults=(apart(2),), within=1)
def poll_in_partition() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, user_timeout=3000)
    at(3)
    connection.send(b"x")
    poll = select.poll()
    poll.register(connection, select.POLLIN)
    tell("nothing" if not poll.poll(1000) else "something")
    event = poll.poll()[0][1]
    tell(", ".join(f"{name} {bool(event & getattr(select, name))}" for name in ("POLLIN", "POLLERR", "POLLHUP")))
    tell(f"after {now() - 3:.1f} s")


@row("A connection survives a partition that is shorter than its keepalive timeout.", "b'x' after 0 s", n2=serving(echo), faults=(apart(2), joined(5)))
def keepalive_survives() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, idle=1, interval=1, count=6)
    at(8)
    connection.send(b"x")
    tell(timed(connection.recv, 1))


@row("With 10% packet loss, a stream still arrives complete and in order.", "the same", n2=serving(echo), loss=0.1)
def stream_with_losses() -> None:
    at(1)
    connection, sent, came = connect(), b"".join(b"%6d" % i for i in range(5000)), b""
    threading.Thread(target=connection.sendall, args=(sent,), daemon=True).start()
    while len(came) < len(sent):
        came += connection.recv(1 << 16)
    tell("the same" if came == sent else "not the same")


@row("With 20% packet loss, some datagrams never arrive.", "some of 200, in order", n2=take_datagrams, loss=0.2)
def datagrams_with_losses() -> None:
    at(1)
    client, came = datagrams(), []
    client.settimeout(0.5)
    for number in range(200):
        client.send(str(number).encode())
        time.sleep(0.002)
    while (answer := result(client.recv, 9)) != "TimeoutError":
        came.append(int(answer[2:-1]))
    tell(("some" if 0 < len(came) < 200 else str(len(came))) + " of 200, " + ("in order" if came == sorted(came) else "in disorder"))


@row("A request that is retried after a lost response arrives twice.", "b'once' after 1 s", "n2: 2 requests", n2=serving(lambda c: answer_late(c)),
     faults=(deaf(1.5, n1="n2"), joined(2.5)))
def asks_again() -> None:
    at(1)
    first, second = connect(), connect()
    at(2)
    first.send(b"x")
    first.settimeout(1)
    result(first.recv, 9)
    begun = time.monotonic()
    second.send(b"x")
    tell(f"{second.recv(9)!r} after {time.monotonic() - begun + 1:.1f} s")
    time.sleep(0.5)


REQUESTS: list[bytes] = []


def answer_late(connection: socket.socket) -> None:
    REQUESTS.append(connection.recv(1))
    connection.send(b"once")
    if len(REQUESTS) == 2:
        tell(f"{len(REQUESTS)} requests")


@row("Without acknowledgements, a machine sends ten packets or a few more. The rest follow the next acknowledgement.", "n2: some of 40", "n2: 40 of 40",
     n2=serving(lambda c: count_lines(c)), faults=(deaf(2, n1="n2"), joined(5.5)))
def window_without_acknowledgements() -> None:
    at(1)
    connection = connect()
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    at(3)
    for _ in range(40):
        connection.send(b"line\n".rjust(1000))
        time.sleep(0.005)
    at(12)


def count_lines(connection: socket.socket) -> None:
    for until in (5, 11):
        at(until)
        count = connection.recv(100_000, socket.MSG_PEEK).count(10)
        tell(f"{'some' if 10 <= count <= 20 else count} of 40")


@row("If the last ACK of the handshake is lost, connect returns and accept waits. The SYN-ACK is resent after 1, 3 and 7 s.",
     "connected after 0.6 s", "n2: accepted at 5.6 s", latency=0.3, n2=serving(lambda _: tell(f"accepted at {now():.1f} s")),
     faults=(deaf(2.45, n2="n1"), joined(4)))
def handshake_without_its_end() -> None:
    at(2)
    kept = connect()
    tell(f"connected after {now() - 2:.1f} s")
    at(7)
    kept.close()


@row("TCP_USER_TIMEOUT and TCP_SYNCNT end a connect as well.", "ETIMEDOUT after 4 s", "ETIMEDOUT after 3 s", n2=accept_all, faults=(apart(1),))
def connect_with_time_out() -> None:
    at(2)
    for option, value in ((socket.TCP_USER_TIMEOUT, 4000), (socket.TCP_SYNCNT, 1)):
        client = socket.socket()
        client.setsockopt(socket.IPPROTO_TCP, option, value)
        tell(timed(client.connect, ("n2", PORT)))


@row("A nonblocking connect that gets no response ends with ETIMEDOUT in SO_ERROR.", "POLLOUT True, POLLERR True, POLLHUP True", "ETIMEDOUT",
     n2=accept_all, faults=(apart(1),))
def connect_without_blocking_or_answer() -> None:
    at(2)
    client = socket.socket()
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 2000)
    client.setblocking(False)
    client.connect_ex(("10.0.0.2", PORT))
    poll = select.poll()
    poll.register(client, select.POLLOUT)
    event = poll.poll()[0][1]
    tell(", ".join(f"{name} {bool(event & getattr(select, name))}" for name in ("POLLOUT", "POLLERR", "POLLHUP")))
    tell(errno.errorcode[client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)])


@row("A connect to a machine without power fails with EHOSTUNREACH after 14 s if its hardware address is still cached.",
     "EHOSTUNREACH after 14 s", "EHOSTUNREACH after 3 s", n2=accept_all, faults=(power_off(3, "n2"),))
def connect_to_neighbour_without_power() -> None:
    at(2)
    connect()
    at(60)
    tell(timed(connect))
    tell(timed(connect))


@row("An accepted connection inherits keepalive from its listener.", "n2: ETIMEDOUT after 5 s", n2=lambda: listen_with_keepalive(),
     faults=(apart(1.5),))
def keepalive_of_listener() -> None:
    at(1)
    kept = connect()
    at(9)
    kept.close()


def listen_with_keepalive() -> None:
    server = socket.create_server(("0.0.0.0", PORT))
    tcp_options(server, idle=2, interval=1, count=3)
    tell(timed(server.accept()[0].recv, 1))


@row("With 1.2 s of latency each way, a connect and a response take 4.8 s, despite retransmissions.", "b'x' after 4.8 s", n2=serving(echo),
     latency=1.2)
def long_latency() -> None:
    at(1)
    begun = now()
    connection = connect()
    connection.send(b"x")
    tell(f"{connection.recv(1)!r} after {now() - begun:.1f} s")


@row("A keepalive timeout sends a reset, which may reach the peer.", "ETIMEDOUT after 5 s", "n2: ECONNRESET at 6 s",
     n2=serving(lambda connection: tell(f"{result(connection.recv, 1)} at {now():.1f} s")), faults=(deaf(2, n1="n2"),))
def keepalive_resets() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, idle=2, interval=1, count=3)
    tell(timed(connection.recv, 1))
    time.sleep(0.5)


@row("A retransmission timeout ends the connection without sending a reset.", "ETIMEDOUT after 2.4 s", "n2: TimeoutError at 8 s",
     n2=serving(lambda connection: wait_twice(connection)), faults=(deaf(2, n1="n2"),))
def user_timeout_is_silent() -> None:
    at(1)
    connection = connect()
    tcp_options(connection, user_timeout=2000)
    at(3)
    connection.send(b"x")
    tell(timed(connection.recv, 1))
    at(8.5)


def wait_twice(connection: socket.socket) -> None:
    connection.recv(1)
    connection.settimeout(5)
    tell(f"{result(connection.recv, 1)} at {now():.1f} s")
