#!/usr/bin/env python3
"""Reproduces the false 404 without gyre, on three MinIO nodes. Exits with 1 if a GET returns a wrong response.

A client overwrites an object while node 1 is down. Then node 0 is killed, and node 1 restarts. A GET must return the
new content or a server error. `native.py control` overwrites the object before node 1 goes down.
"""

import os
import re
import subprocess
import sys
import tempfile
import time

from workload import s3

# In a container, MinIO rejects peers in 127.0.0.0/8. A private network namespace allows another address on loopback.
HOST = "10.9.0.1"
if "--in-namespace" not in sys.argv:
    setup = f'ip link set lo up && ip address add {HOST}/32 dev lo && exec "$@" --in-namespace'
    os.execvp("unshare", ["unshare", "-rn", "sh", "-c", setup, "sh", sys.executable, *sys.argv])

ADDRESSES = [f"{HOST}:{9000 + node}" for node in range(3)]
servers = {}


def start(node):
    drives = [f"http://{address}{directory}/{index}" for index, address in enumerate(ADDRESSES)]
    env = {"PATH": os.environ["PATH"], "HOME": directory,
           "MINIO_CI_CD": "on", "MINIO_UPDATE": "off", "MINIO_BROWSER": "off"}
    servers[node] = subprocess.Popen(["minio", "server", "--address", ADDRESSES[node], *drives], env=env,
                                     stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def kill(node):
    servers[node].kill()
    servers.pop(node).wait()


def call(node, method, path, body=None):
    """Retries server errors, as S3 clients do. Returns the status, and the content or the error code."""
    for _ in range(20):
        try:
            status, text = s3.request(ADDRESSES[node], method, path, body)
        except OSError as error:
            status, text = 599, repr(error)
        if status < 500:
            break
        time.sleep(0.5)
    return status, (re.findall("<Code>(.*?)<", text) or [text])[0]


def read(nodes):
    time.sleep(20)  # MinIO reconnects to offline drives every 15 s.
    responses = {node: call(node, "GET", "/bucket/object") for node in nodes}
    print("GET at each running node:", responses, flush=True)
    return list(responses.values())


def main(control):
    for node in range(3):
        start(node)
    assert call(0, "PUT", "/bucket")[0] == 200
    time.sleep(20)  # The first write must reach all three drives.
    assert call(0, "PUT", "/bucket/object", "old")[0] == 200
    if not control:
        kill(1)
    assert call(0, "PUT", "/bucket/object", "new")[0] == 200
    if control:
        kill(1)
    kill(0)
    start(1)
    responses = read([1, 2])
    start(0)
    responses += read([0, 1, 2])
    return any(status < 500 and text != "new" for status, text in responses)


with tempfile.TemporaryDirectory() as directory:
    try:
        sys.exit(main("control" in sys.argv))
    finally:
        for node in list(servers):
            kill(node)
