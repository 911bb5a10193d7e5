#!/usr/bin/env python3
"""Reproduces the failed start without gyre. It needs root, for loop mounts.

A replica on an ext4 image completes a full sync. A copy of the image lacks the writes that are only in the page cache,
like a disk after a power failure. A server then starts on the copy. The control first calls fsync on the SST files.
"""

import contextlib
import glob
import socket
import subprocess
import tempfile
import time

PRIMARY, REPLICA, RESTARTED = 26666, 26667, 26668


def run(*command):
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def request(port, command):
    """Returns the last line of the response, or None if the server is not available."""
    with contextlib.suppress(ConnectionError), socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
        connection.sendall(f"{command}\r\n".encode())
        return connection.recv(4096).decode().strip().split("\r\n")[-1]


def wait_until(condition):
    deadline = time.monotonic() + 30
    while not condition():
        assert time.monotonic() < deadline, "timeout"
        time.sleep(0.1)


def trial(stack, control):
    def mount(name):
        run("mount", "--mkdir", "-o", "loop", f"{top}/{name}.img", f"{top}/{name}")
        stack.callback(run, "umount", f"{top}/{name}")

    def start(name, port):
        options = f"--bind 127.0.0.1 --port {port} --log-dir stdout --use-rsid-psync yes".split()
        command = ["kvrocks", *options, "--rocksdb.write_options.sync", "yes", "--dir", f"{top}/{name}"]
        process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        stack.callback(process.kill)
        wait_until(lambda: process.poll() is not None or request(port, "PING") == "+PONG")
        return process

    top = stack.enter_context(tempfile.TemporaryDirectory())
    run("mkfs.ext4", "-q", f"{top}/replica.img", "400M")
    mount("replica")
    start("primary", PRIMARY)
    start("replica", REPLICA)
    request(PRIMARY, "SET key primary")
    request(PRIMARY, "COMPACT")
    wait_until(lambda: glob.glob(f"{top}/primary/db/*.sst"))
    request(REPLICA, "SET key diverged")  # This write forces a full sync.
    request(REPLICA, f"SLAVEOF 127.0.0.1 {PRIMARY}")
    wait_until(lambda: request(REPLICA, "GET key") == "primary")
    time.sleep(1)
    if control:
        run("sync", *glob.glob(f"{top}/replica/db/*.sst"))
    run("cp", "--sparse=always", f"{top}/replica.img", f"{top}/copy.img")
    mount("copy")
    server = start("copy", RESTARTED)
    if server.poll() is None:
        return f"the server starts, and the key has the value {request(RESTARTED, 'GET key')!r}"
    return f"the server exits with status {server.returncode}: {server.stdout.read().strip().splitlines()[-1]}"


for control in False, True:
    with contextlib.ExitStack() as stack:
        print("control:" if control else "power failure:", trial(stack, control))
