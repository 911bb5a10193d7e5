#!/usr/bin/env python3
"""Puts and deletes jobs in beanstalkd. One older job is never deleted, so the binlog must keep it."""

import socket

import gyre


def request(node, text):
    with socket.create_connection((node, 11300), timeout=4) as connection:
        connection.sendall(f"{text}\r\nquit\r\n".encode())
        response = connection.makefile().read()
    if not response:
        raise ConnectionError("the server closed the connection")
    return response.split()


def put(node, body):
    return request(node, f"put 0 0 60 {len(body)}\r\n{body}")[1]


class Jobs(gyre.Workload):
    final = [{"f": "peek"}]

    def setup(self, node):
        put(node, "old")

    def generate(self, draw):
        return {"f": "put-and-delete"}

    def invoke(self, node, op):
        return request(node, "peek 1" if op["f"] == "peek" else f"delete {put(node, 'x' * 2000)}")

    def check_final(self, history, peek):
        if peek["result"] != ["FOUND", "1", "3", "old"]:
            raise gyre.Violation("an acknowledged job is gone or has another body")


gyre.main(Jobs)
