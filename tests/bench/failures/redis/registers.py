#!/usr/bin/python3
"""Reads and writes registers in Redis, which syncs its log only once a second (start.sh)."""

import socket

import gyre

KEYS = 3


class Registers(gyre.Workload):
    definite = (ConnectionRefusedError,)
    initial = None

    def generate(self, draw):
        key = draw.integer(0, KEYS - 1)
        return draw.choice([{"f": "get", "key": key}, {"f": "set", "key": key, "value": draw.index}])

    def invoke(self, node, op):
        with socket.create_connection((node, 6379), timeout=2) as connection, connection.makefile("rb") as lines:
            connection.sendall(f"{op['f']} register:{op['key']} {op.get('value', '')}\r\n".encode())
            line = lines.readline()
            if not line.startswith((b"+OK", b"$")):
                raise OSError(line)
            return None if line.startswith((b"+OK", b"$-1")) else int(lines.readline())

    def step(self, value, op):
        return (op["value"], None) if op["f"] == "set" else (value, value)


gyre.main(Registers)
