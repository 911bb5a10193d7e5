#!/usr/bin/python3 -S
"""The workload and the model of shop.py."""

import socket

import gyre

KEYS = {"hold": "seat", "release": "seat", "ticket": "tickets", "reprice": "price", "price": "price", "earn": "points", "spend": "points"}


class Shoppers(gyre.Workload):
    definite = (ConnectionRefusedError,)
    initial = 0

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        f = draw.choice(list(KEYS))
        return {"f": f, "key": KEYS[f], "n": draw.integer(1, 3)}

    def invoke(self, node: str, op: gyre.Op) -> int:
        with socket.create_connection((node, 8000), timeout=1) as connection:
            connection.sendall(f"{op['f']} {op['key']} {op['n']}\n".encode())
            return int(connection.recv(100))

    def step(self, value: int, op: gyre.Op) -> tuple[int, int]:
        n, refused = op["n"], (value, -1)
        return {
            "hold": refused if value else (n, 0),
            "release": (0, 0) if value == n else refused,
            "ticket": (value + 1, value + 1),
            "reprice": (n * 10, 0),
            "price": (value, value),
            "earn": (min(value + n, 9), 0),
            "spend": (value - n, value - n) if value >= n else refused,
        }[op["f"]]


gyre.main(Shoppers)
