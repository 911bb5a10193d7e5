#!/usr/bin/python3 -S
"""An echo node that keeps connections in every state in which the kernel runs a timer, and logs what it sees of them.

Each round connects to every other node, from ports that the node's previous life used too. Both ends send a burst, of which
the kernel takes less if it has repeated a handshake. One connection within the node is always full.
"""

import array
import fcntl
import json
import select
import socket
import sys
import termios
import threading
import time

PORT = 7000
BURST = bytes(300_000)


def log(*words: object) -> None:
    """The padding is longer than a small pipe holds: gyre cannot go on before the test has read the line."""
    print("seen", f"{time.monotonic():.2f}", *words, "\npadding", "." * 10_000, file=sys.stderr, flush=True)


def unread(connection: socket.socket) -> int:
    count = array.array("i", [0])
    fcntl.ioctl(connection, termios.FIONREAD, count)
    return count[0]


def send_burst(connection: socket.socket) -> object:
    try:
        return connection.send(BURST, socket.MSG_DONTWAIT)
    except OSError as error:
        return error.strerror


def connect(peer: str, family: int) -> socket.socket:
    connection = socket.socket(family, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    connection.connect_ex((peer, PORT))
    return connection


def fill_loopback() -> tuple[socket.socket, socket.socket]:
    """The sender is left with a window that is smaller than a segment."""
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 100_000)
    sender = socket.socket()
    sender.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
    sender.connect(listener.getsockname())
    log("accepts at once", bool(select.select([listener], [], [], 0)[0]))
    while isinstance(send_burst(sender), int):
        pass
    return sender, listener.accept()[0]


def work(peers: list[str]) -> None:
    listener = socket.create_server(("", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    _sender, receiver = fill_loopback()
    connecting: list[socket.socket] = []
    opened: list[socket.socket] = []
    for number in range(1000):
        connecting += [connect(peer, socket.AF_INET6 if number % 2 else socket.AF_INET) for peer in peers]
        time.sleep(0.2)
        ready = select.select([], connecting, [], 0)[1]
        connecting = [each for each in connecting if each not in ready]
        while select.select([listener], [], [], 0)[0]:
            ready.append(listener.accept()[0])
        log("sent", *map(send_burst, ready), "unread", *map(unread, opened), "within", unread(receiver))
        opened += ready
        for index, old in enumerate(opened[:-6]):
            old.setsockopt(socket.IPPROTO_TCP, socket.TCP_LINGER2, 61)
            if index % 2 and unread(old):  # a close with unread data is a reset
                old.recv(len(BURST), socket.MSG_DONTWAIT)
            old.close()
        opened = opened[-6:]


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if request["type"] == "init":
        others = [name for name in request["node_ids"] if name != request["node_id"]]
        threading.Thread(target=work, args=(others,), daemon=True).start()
    body = {"type": request["type"] + "_ok", "echo": request.get("echo"), "in_reply_to": request["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
