#!/usr/bin/python3 -S
"""An account service. Each connection carries one request, and clients can repeat any request."""

import socket
import threading
import time

lock = threading.Lock()
log = open("log", "a+")
log.seek(0)
data = dict(line.split() for line in log)


def put(key: str, value: str) -> None:
    data[key] = value
    print(key, value, file=log, flush=True)


def register(name: str, owner: str) -> None:
    with lock:
        if name not in data:
            time.sleep(0.01)  # Hashes the password.
            put(name, owner)


def execute(operation: str, key: str, value: str = "") -> str:
    if operation == "register":
        register(key, value)
    elif operation == "login":
        put(key, "active")
    elif operation == "logout":
        put(key, "revoked")
    elif operation == "set-code":
        put(key, value.strip())
    return data.get(key, "none")


def serve(connection: socket.socket) -> None:
    with connection:
        words = connection.recv(100).decode().split()
        if words:
            connection.sendall(execute(*words).encode())


listener = socket.create_server(("", 8000))
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
