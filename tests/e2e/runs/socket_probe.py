#!/usr/bin/python3
"""Tries the sockets between two machines: what calls return, which errors come, what options and names say.

As a node of gyre, the first one of two probes the second one. With `--native FILE` the same is tried between two
network namespaces of this machine, as root. Both write a line for each row: NAME = RESULT.

A busy machine can delay either native process at any point. A row must wait for an event, never for a fixed time.
"""

import errno
import json
import os
import select
import socket
import struct
import subprocess
import sys
import threading
import time

NAMES = ["n1", "n2"]
PEER, PEER_SIX = "10.0.0.2", "fd00::2"
TCP, UDP = (socket.AF_INET, socket.SOCK_STREAM), (socket.AF_INET, socket.SOCK_DGRAM)
UDP_SIX = (socket.AF_INET6, socket.SOCK_DGRAM)
LINGER = struct.pack("ii", 1, 0)
EVENT_TIMEOUT = 10  # seconds; only a row that fails waits this long
may_read = threading.Event()


def serve(connection):
    """The first byte says what is wanted."""
    with connection:
        kind = connection.recv(1)
        if kind == b"e":  # echo
            while data := connection.recv(1 << 16):
                connection.sendall(data)
        elif kind == b"n":  # all that comes until the end is counted
            size = 0
            while data := connection.recv(1 << 20):
                size += len(data)
            connection.sendall(str(size).encode())
        elif kind == b"r":
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, LINGER)
        elif kind == b"c":  # closes with data unread
            connection.recv(1)
            time.sleep(0.2)
        elif kind == b"p":
            connection.sendall(f"{connection.getpeername()[0]} {connection.getsockname()}".encode())
        elif kind == b"s":  # reads only after "g"
            may_read.wait()
            while connection.recv(1 << 20):
                pass
        elif kind == b"g":
            may_read.set()


def listen():
    def echo(datagrams):
        while True:
            data, sender = datagrams.recvfrom(1 << 16)
            datagrams.sendto(data, sender)

    def accept(server):
        while True:
            threading.Thread(target=serve, args=(server.accept()[0],), daemon=True).start()

    for kind, family, address in ((UDP, socket.AF_INET, ("0.0.0.0", 7000)), (UDP_SIX, socket.AF_INET6, ("::", 7006))):
        datagrams = socket.socket(*kind)
        datagrams.bind(address)
        server = socket.create_server(address, family=family)
        threading.Thread(target=echo, args=(datagrams,), daemon=True).start()
        threading.Thread(target=accept, args=(server,), daemon=True).start()


def dial(kind, port=7000, blocking=True, peer=PEER):
    connection = socket.create_connection((peer, port), timeout=None)
    connection.sendall(kind)
    connection.setblocking(blocking)
    return connection


def to_end(connection):
    data = b""
    while part := connection.recv(1 << 16):
        data += part
    return data.decode()


def polled(connection, events=select.POLLIN | select.POLLOUT | select.POLLRDHUP, wait=EVENT_TIMEOUT):
    poll = select.poll()
    poll.register(connection, events)
    return [event for _, event in poll.poll(wait * 1000)]


def closed_by_peer(connection):
    polled(connection, select.POLLRDHUP)
    return connection


def connect_without_blocking(port, family=socket.AF_INET, peer=PEER):
    client = socket.socket(family, socket.SOCK_STREAM)
    client.setblocking(False)
    first = errno.errorcode.get(client.connect_ex((peer, port)))
    at_once = polled(client, select.POLLOUT, 0)
    later = polled(client, select.POLLOUT)
    return first, at_once, later, client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), client.connect_ex((peer, port))


def half_closed(size, **where):
    client = dial(b"n", **where)
    client.sendall(bytes(size))
    client.shutdown(socket.SHUT_WR)
    return to_end(client)


def after_reset():
    client = closed_by_peer(dial(b"r"))
    results = [polled(client), client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)]
    for call in (lambda: client.recv(1), lambda: client.send(b"x"), client.getpeername):
        results.append(result(call))
    return results


def send_until_blocked(client):
    size = 0
    try:
        while True:
            size += client.send(bytes(1 << 20))
    except BlockingIOError:
        return size


def fills_up():
    client = dial(b"s", blocking=False)
    size = 0
    # An ACK can free space after EAGAIN. POLLOUT is only wrong if the socket then accepts no data.
    while (events := polled(client, select.POLLOUT, 0.3)) and (sent := send_until_blocked(client)):
        size += sent
    dial(b"g")
    return size > 1 << 16, events, polled(client, select.POLLOUT)


def shut_down_twice():
    client = dial(b"e")
    client.shutdown(socket.SHUT_RDWR)
    # After SHUT_RDWR, poll does not show the arrival of the peer's FIN.
    deadline = time.monotonic() + EVENT_TIMEOUT
    while result(client.getpeername) != "ENOTCONN" and time.monotonic() < deadline:
        time.sleep(0.01)
    return result(client.getpeername), result(lambda: client.shutdown(socket.SHUT_RDWR))


def edge_triggered():
    client = dial(b"e", blocking=False)
    epoll = select.epoll()
    epoll.register(client, select.EPOLLIN | select.EPOLLET)
    client.send(b"ab")
    first = [event for _, event in epoll.poll(EVENT_TIMEOUT)]
    return first, client.recv(1), epoll.poll(0.05), client.recv(1), result(lambda: client.recv(1))


def datagram(size, target=(PEER, 7000), kind=UDP):
    client = socket.socket(*kind)
    client.settimeout(EVENT_TIMEOUT)
    client.sendto(b"d" * size, target)
    return len(client.recvfrom(1 << 16)[0])


def nobody_listens(kind=UDP, peer=PEER, wait=EVENT_TIMEOUT):
    client = socket.socket(*kind)
    client.settimeout(wait)
    client.connect((peer, 9))
    client.send(b"x")
    return result(lambda: client.recv(1))


def times_out():
    client = dial(b"e")
    client.settimeout(0.1)
    return result(lambda: client.recv(1))


def mapped():
    client = socket.socket(socket.AF_INET6, socket.SOCK_STREAM)
    client.connect((f"::ffff:{PEER}", 7000))
    client.sendall(b"p")
    return to_end(client).split()[0], client.getpeername()[0]


def interface():
    names = [name for _, name in socket.if_nameindex()]
    return names[:1], len(names)


def result(call):
    try:
        value = call()
    except OSError as error:
        return errno.errorcode.get(error.errno) or type(error).__name__
    return value


OPTIONS = {"SO_REUSEADDR": 1, "SO_REUSEPORT": 1, "SO_KEEPALIVE": 1, "SO_BROADCAST": 1, "SO_OOBINLINE": 1, "SO_DONTROUTE": 1,
           "SO_PRIORITY": 3, "SO_RCVLOWAT": 5, "SO_TYPE": None, "SO_PROTOCOL": None, "SO_DOMAIN": None, "SO_ACCEPTCONN": None,
           "SO_ERROR": None, "SO_MARK": None, "SO_SNDBUF": 10000, "SO_RCVBUF": 10000}
TCP_OPTIONS = {"TCP_NODELAY": 1, "TCP_MAXSEG": None, "TCP_SYNCNT": 3, "TCP_WINDOW_CLAMP": None, "TCP_QUICKACK": None,
               "TCP_KEEPIDLE": 30, "TCP_KEEPINTVL": 10, "TCP_KEEPCNT": 4, "TCP_USER_TIMEOUT": 5000, "TCP_LINGER2": None}
IP_OPTIONS = {"IP_TTL": 9, "IP_TOS": 16, "IP_MULTICAST_TTL": 3, "IP_MULTICAST_LOOP": 0, "IP_RECVTOS": 1, "IP_TRANSPARENT": None,
              "IP_MINTTL": 2, "IP_FREEBIND": 1}


def options(kind, level, names):
    """What an option is by default, and after it was set."""
    for name, value in names.items():
        number = getattr(socket, name, None)
        if number is None:
            continue
        subject = socket.socket(*kind)
        yield f"{'tcp' if kind == TCP else 'udp'} {name}", lambda s=subject, n=number, v=value: (
            s.getsockopt(level, n), v is not None and (result(lambda: s.setsockopt(level, n, v)), s.getsockopt(level, n)))


def rows():
    yield "connect to a port where nobody listens", lambda: dial(b"e", 9)
    yield "the same without blocking", lambda: connect_without_blocking(9)
    yield "connect without blocking", lambda: connect_without_blocking(7000)
    yield "connect to a mapped address", mapped
    yield "names of both ends", lambda: to_end(dial(b"p"))
    yield "a connection to oneself", lambda: socket.create_connection(("10.0.0.1", 7000)).getpeername()
    yield "peer resets", lambda: dial(b"r").recv(1)
    yield "after a reset", after_reset
    yield "peer closes with data unread", lambda: (lambda c: (c.sendall(b"xxx"), time.sleep(0.5), c.recv(1)))(dial(b"c"))
    for size in (0, 1, 1460, 65536, 1 << 20, 5 << 20):
        yield f"half-close after {size} bytes", lambda size=size: half_closed(size)
    yield "poll a new connection", lambda: polled(dial(b"e"))
    yield "poll one that was closed by the peer", lambda: polled(closed_by_peer(dial(b"p")))
    yield "poll a listener", lambda: polled(socket.create_server(("0.0.0.0", 7001)), wait=0)
    yield "poll a socket that is nothing yet", lambda: polled(socket.socket(*TCP), wait=0)
    yield "a full buffer", fills_up
    yield "edge-triggered epoll", edge_triggered
    yield "read time-out", times_out
    yield "write after the own end", lambda: (lambda c: (c.shutdown(socket.SHUT_WR), c.send(b"x")))(dial(b"e"))
    yield "shut down twice", shut_down_twice
    yield "read of a socket that is not connected", lambda: socket.socket(*TCP).recv(1)
    yield "bind twice", lambda: socket.create_server(("0.0.0.0", 7000))
    yield "bind to the peer's address", lambda: socket.socket(*TCP).bind((PEER, 0))
    yield "accept without blocking", lambda: (lambda s: (s.setblocking(False), s.accept()))(socket.create_server(("", 7002)))
    for size in (0, 1, 512, 1472, 9000, 60000):
        yield f"datagram of {size} bytes", lambda size=size: datagram(size)
    yield "datagram that is too long", lambda: datagram(66000)
    yield "datagram to a port where nobody listens", nobody_listens
    yield "refusals of 20 datagrams", lambda: [nobody_listens(wait=0.05) for _ in range(20)].count("ECONNREFUSED")
    yield "datagram to the own address", lambda: datagram(5, ("10.0.0.1", 7000))
    yield "datagram to all without SO_BROADCAST", lambda: datagram(5, ("10.0.0.255", 7000))
    yield "names of both ends of IPv6", lambda: to_end(dial(b"p", 7006, peer=PEER_SIX))
    yield "connect to a port of IPv6 where nobody listens", lambda: dial(b"e", 9, peer=PEER_SIX)
    yield "connect to the own address of IPv6", lambda: socket.create_connection(("fd00::1", 7006)).getpeername()
    yield "half-close after 5 MiB over IPv6", lambda: half_closed(5 << 20, port=7006, peer=PEER_SIX)
    for size in (0, 1, 9000, 60000):
        yield f"datagram of {size} bytes over IPv6", lambda size=size: datagram(size, (PEER_SIX, 7006), UDP_SIX)
    yield "datagram to a port of IPv6 where nobody listens", lambda: nobody_listens(UDP_SIX, PEER_SIX)
    yield "interfaces", interface
    yield "own name", socket.gethostname
    for name in ("localhost", "n1", "n2"):
        yield f"address of {name}", lambda name=name: socket.gethostbyname(name)
    yield "all addresses of n2", lambda: [entry[4][0] for entry in socket.getaddrinfo("n2", 80, type=socket.SOCK_STREAM)]
    yield "address of an unknown name", lambda: socket.gethostbyname("n9")
    for kind, table in ((TCP, OPTIONS), (UDP, OPTIONS)):
        yield from options(kind, socket.SOL_SOCKET, table)
        yield from options(kind, socket.IPPROTO_IP, IP_OPTIONS)
    yield from options(TCP, socket.IPPROTO_TCP, TCP_OPTIONS)


def probe(out):
    for name, call in rows():
        print(f"{name} = {result(call)}", file=out, flush=True)
    print("done", file=out, flush=True)


def start_and_wait(*command):
    """Returns when the command has printed a line. The command must exit when its stdin is closed."""
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    if not process.stdout.readline():
        sys.exit(f"{command[0]} exited with {process.wait()}")
    return process


def native(path):
    """Runs the second machine in a child, in a network namespace at the other end of a cable."""
    holders = [start_and_wait("unshare", "-n", "-u", "-m", "sh", "-c", "echo ready; exec cat") for _ in NAMES]
    enter = [["nsenter", "-t", str(holder.pid), "-n", "-u", "-m"] for holder in holders]
    hosts = path + ".hosts"
    with open(hosts, "w") as file:
        file.write("127.0.0.1 localhost\n10.0.0.1 n1\nfd00::1 n1\n10.0.0.2 n2\nfd00::2 n2\n")
    subprocess.run(["ip", "link", "add", "gyre-a", "netns", str(holders[0].pid), "type", "veth", "peer", "name", "gyre-b",
                    "netns", str(holders[1].pid)], check=True)
    for i, name in enumerate(NAMES):
        script = (f"ip link set gyre-{'ab'[i]} name eth0; ip addr add 10.0.0.{i + 1}/24 brd + dev eth0; "
                  f"ip addr add fd00::{i + 1}/64 dev eth0 nodad; ip link set lo up; "
                  f"ip link set eth0 up; hostname {name}; mount --make-rprivate /; mount --bind {hosts} /etc/hosts")
        subprocess.run([*enter[i], "sh", "-c", script], check=True)
    peer = start_and_wait(*enter[1], sys.executable, __file__, "--peer")
    with open(path, "w") as file:
        subprocess.run([*enter[0], sys.executable, __file__, "--probe"], stdout=file, check=True, timeout=60)
    for process in [peer, *holders]:
        process.kill()


def node():
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            listen()
            if body["node_id"] == NAMES[0]:
                threading.Timer(0.1, probe, [sys.stderr]).start()
            own = body["node_id"]
        reply = dict(body, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
        print(json.dumps({"src": own, "dest": message["src"], "body": reply}), flush=True)


if sys.argv[1:2] == ["--native"]:
    native(sys.argv[2])
elif sys.argv[1:2] in (["--peer"], ["--probe"]):
    listen()
    if sys.argv[1] == "--peer":
        print("ready", flush=True)
        sys.stdin.read()
    else:
        probe(sys.stdout)
    os._exit(0)
else:
    node()
