#!/usr/bin/env python3
"""Makes the Kvrocks replica n1 repeat its full sync from n0. The only check is that both servers can restart."""

import socket

import gyre


def request(node, command):
    with socket.create_connection((node, 6666), timeout=4) as connection:
        connection.sendall(f"{command}\r\n".encode())
        response = connection.makefile().readline().strip()
    if response != "+OK":
        raise ConnectionError(response or "the server closed the connection")


class Replica(gyre.Workload):
    nodes = ["n1"]

    def setup(self, node):
        request("n0", "SET key primary")
        request("n0", "COMPACT")  # The bug needs an SST file on the primary.

    def generate(self, draw):
        return {"f": "resync"}

    def invoke(self, node, op):
        for command in "SLAVEOF NO ONE", "SET key diverged", "SLAVEOF n0 6666":
            request(node, command)


gyre.main(Replica)
