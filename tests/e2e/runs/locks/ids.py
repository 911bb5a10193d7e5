#!/usr/bin/python3
"""A unique-ids node with a thread for each request. Without an argument, nothing guards the counter."""

import contextlib
import json
import os
import sys
import threading

state = threading.Lock() if sys.argv[1:] else contextlib.nullcontext()
issued = 0


def next_id(node: str) -> str:
    global issued
    with state:  # race
        name = "{}-{}".format(node, issued)  # race
        issued += 1  # race
    return name


def handle(line: str) -> None:
    request = json.loads(line)
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
    if body["type"] == "generate_ok":
        body["id"] = next_id(request["dest"])
    reply = json.dumps({"src": request["dest"], "dest": request["src"], "body": body})
    os.write(1, f"{reply}\n".encode())


for each in sys.stdin:
    threading.Thread(target=handle, args=(each,)).start()
