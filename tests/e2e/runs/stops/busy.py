#!/usr/bin/env python3
"""An echo node, a server or a command that never rests. The first argument selects how."""

import json
import os
import select
import socket
import sys
import time

HOW = sys.argv[1]


def spin() -> None:
    silent, _ = os.pipe2(os.O_NONBLOCK)
    while HOW == "polls":
        select.select([silent], [], [], 0)  # the polls line
    while HOW == "clock" and time.time() > 0:  # the clock line
        pass
    while HOW == "computes" and time.time() > 0:
        sum(range(10_000))
    while HOW == "reads":  # the reads line
        try:  # the reads line
            os.read(silent, 1)  # the reads line
        except BlockingIOError:  # the reads line
            pass  # the reads line


def bounce() -> None:
    port = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    port.bind(("0.0.0.0", 7000))
    time.sleep(0.1)
    for _ in range(4):
        port.sendto(b"thanks", ("n0" if socket.gethostname() == "n1" else "n1", 7000))
    while True:
        port.sendto(*port.recvfrom(100))


if "node" in sys.argv:
    for line in sys.stdin:
        request = json.loads(line)
        body = request["body"]
        if body["type"] == "echo":
            spin()
        reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
listener = socket.create_server(("0.0.0.0", 8000))
if HOW == "packets":
    bounce()
spin()
