#!/usr/bin/env python3
"""Appends lines to files on three devices. Syncthing keeps both sides of a conflict, so no line may be lost."""

import json
import socket
import time

import gyre


def request(node, op):
    with socket.create_connection((node, 8000), timeout=3) as connection:
        connection.sendall(json.dumps(op).encode() + b"\n")
        response = connection.makefile().readline()
    if not response.endswith("\n"):
        raise ConnectionResetError("incomplete response")
    return json.loads(response)


class Folder(gyre.Workload):
    definite = (ConnectionRefusedError,)
    final = [{"f": "settle"}]

    def setup(self, node):
        request(node, {"f": "list"})

    def generate(self, draw):
        return {"f": "append", "file": draw.choice(list("abcdefghijkl")), "line": str(draw.index)}

    def invoke(self, node, op):
        if op["f"] == "append":
            return request(node, op)
        for _ in range(40):
            folders = [request(each, {"f": "list"}) for each in self.nodes]
            if all(folder == folders[0] for folder in folders):
                break
            time.sleep(5)
        return folders

    def check_final(self, history, final):
        kept = {line for folder in final["result"] for lines in folder.values() for line in lines}
        for op in history:
            if op["f"] == "append" and op["outcome"] == "ok" and op["line"] not in kept:
                raise gyre.Violation("an appended line is in no file on any device", op, final)


gyre.main(Folder)
