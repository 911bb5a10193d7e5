#!/usr/bin/env python3
"""Reproduces the loss without gyre. It needs strace.

Job 1 is acknowledged and never deleted. A client puts and deletes other jobs, so compaction copies job 1.
In trial N, strace kills the server just before its Nth write. After a restart, job 1 must be intact.
The control kills the server just before its Nth fsync, when no record is half written.
"""

import contextlib
import socket
import subprocess
import tempfile
import time

PORT = 21300


@contextlib.contextmanager
def server(directory, *prefix):
    command = [*prefix, *f"beanstalkd -l 127.0.0.1 -p {PORT} -f0 -s 8192 -b".split(), directory]
    process = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    try:
        while True:
            try:
                connection = socket.create_connection(("127.0.0.1", PORT), timeout=30)
                break
            except ConnectionRefusedError:
                if process.poll() is not None:
                    raise
                time.sleep(0.01)
        with connection:
            yield connection
    finally:
        process.terminate()
        process.wait()


def request(connection, text):
    connection.sendall(f"{text}\r\n".encode())
    response = connection.recv(100).decode()
    if not response:
        raise ConnectionError("the server closed the connection")
    return response


def put(connection, body):
    return request(connection, f"put 0 0 60 {len(body)}\r\n{body}").split()[1]


def trial(directory, call, n):
    """Returns the response to `peek 1` after the restart, or None if the kill came before the acknowledgment."""
    strace = f"strace -o /dev/null -e trace={call} -e inject={call}:signal=KILL:when={n}".split()
    acknowledged = False
    with contextlib.suppress(ConnectionError), server(directory, *strace) as connection:
        acknowledged = put(connection, "old") == "1"
        while True:
            request(connection, f"delete {put(connection, 'x' * 2000)}")
    if not acknowledged:
        return None
    with server(directory) as connection:
        return request(connection, "peek 1")


for call, count in ("write", 90), ("fsync", 25):
    responses = {}
    for n in range(1, count):
        with tempfile.TemporaryDirectory() as directory:
            if response := trial(directory, call, n):
                responses[n] = response
    damaged = {n: response for n, response in responses.items() if response != "FOUND 1 3\r\nold\r\n"}
    print(f"SIGKILL before {call}: job 1 is damaged in {len(damaged)} of {len(responses)} trials")
    for n, response in damaged.items():
        print(f"  {call} {n}: {response!r}")
