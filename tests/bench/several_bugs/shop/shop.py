#!/usr/bin/python3 -S
"""A ticket shop. Each connection carries one request: an operation, a key and a number."""

import marshal
import os
import socket
import threading
import time

lock = threading.Lock()
data: dict[str, int] = {}
cache: dict[str, int] = {}


def put(key: str, value: int) -> None:
    data[key] = value
    with open("data.tmp", "wb") as file:
        marshal.dump(data, file)
    os.replace("data.tmp", "data")


def call_backend() -> None:
    """Other requests run during this call."""
    lock.release()
    time.sleep(0.005)
    lock.acquire()


def execute(operation: str, key: str, n: int) -> int:
    if operation in ("hold", "ticket", "spend"):
        call_backend()
    value = data.get(key, 0)
    if operation == "hold" and not value:
        put(key, n)
    elif operation == "release" and value == n:
        put(key, 0)
    elif operation == "ticket":
        put(key, value + 1)
        return value + 1
    elif operation == "reprice":
        put(key, n * 10)
        cache.pop(key, None)
    elif operation == "price":
        if key not in cache:
            call_backend()
            cache[key] = data.get(key, 0)
        return cache[key]
    elif operation == "earn":
        put(key, min(value + n, 9))
    elif operation == "spend" and value >= n:
        put(key, value - n)
        return value - n
    else:
        return -1
    return 0


def serve(connection: socket.socket) -> None:
    with connection:
        words = connection.recv(100).decode().split()
        if words:
            with lock:
                result = execute(words[0], words[1], int(words[2]))
            connection.sendall(b"%d\n" % result)


if os.path.exists("data"):
    with open("data", "rb") as saved:
        data = marshal.load(saved)
listener = socket.create_server(("", 8000))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
