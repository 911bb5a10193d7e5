#!/usr/bin/python3 -S
"""Answers echo requests. For each one, it also claims a new ticket, and tells its peers."""

import json
import os
import sys

open("count", "w", encoding="ascii").close()  # the bug
for line in sys.stdin:
    message = json.loads(line)
    me, request = message["dest"], message["body"]
    if request["type"] == "init":
        peers = [name for name in request["node_ids"] if name != me]
    if request["type"] == "echo":
        with open("count", "a", encoding="ascii") as file:
            file.write(".")
        print("claims", os.path.getsize("count"), file=sys.stderr, flush=True)
        for peer in peers:
            print(json.dumps({"src": me, "dest": peer, "body": {"type": "claim", "ticket": os.path.getsize("count")}}))
    if "msg_id" in request:
        body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        print(json.dumps({"src": me, "dest": message["src"], "body": body | ({"echo": request["echo"]} if "echo" in request else {})}),
              flush=True)
