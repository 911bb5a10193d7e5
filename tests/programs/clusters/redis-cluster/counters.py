#!/usr/bin/python3
"""A workload for Redis Cluster: each node increments a counter in one of its own slots.

The values are not checked, because Redis does not promise to keep them. gyre's recovery check reports a cluster that
stays down after the faults.
"""

from __future__ import annotations

import socket
import time

import gyre

# The first slot and the last slot of each node, and a key in that range.
SHARDS = {"redis0": (0, 5460, "b"), "redis1": (5461, 10922, "c"), "redis2": (10923, 16383, "a")}


def call(node: str, command: str) -> str:
    """Returns the first line of the response."""
    with socket.create_connection((node, 6379), timeout=2) as connection, connection.makefile() as lines:
        connection.sendall(f"{command}\r\n".encode())
        return lines.readline().strip()


def increment(node: str) -> int:
    response = call(node, f"INCR {SHARDS[node][2]}")
    if not response:
        raise ConnectionResetError
    if not response.startswith(":"):
        raise gyre.Unavailable(response)
    return int(response[1:])


class Counters(gyre.Workload):
    definite = (ConnectionRefusedError, socket.gaierror)

    def setup(self, node: str) -> None:
        for member, (first, last, _) in SHARDS.items():
            call(member, f"CLUSTER ADDSLOTSRANGE {first} {last}")  # A repeated call returns a harmless error.
            call(member, f"CLUSTER MEET {socket.gethostbyname(node)} 6379")
        time.sleep(1)
        increment(node)

    def generate(self, _: gyre.Draw) -> gyre.Op:
        return {"f": "increment"}

    def invoke(self, node: str, _: gyre.Op) -> int:
        time.sleep(0.5)  # More load would only cost CPU time.
        return increment(node)


gyre.main(Counters)
