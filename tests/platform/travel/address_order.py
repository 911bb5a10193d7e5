#!/usr/bin/python3
"""Broadcast without retries. The neighbors are a set of objects, so their addresses decide the order of the messages."""

import json
import sys


class Peer:
    def __init__(self, name: str) -> None:
        self.name = name


def send(source: str, destination: str, body: object) -> None:
    print(json.dumps({"src": source, "dest": destination, "body": body}), flush=True)


peers: set[Peer] = set()
values: list[object] = []
for line in sys.stdin:
    message = json.loads(line)
    me, request = message["dest"], message["body"]
    reply = {"type": request["type"] + "_ok", "in_reply_to": request.get("msg_id")}
    if request["type"] == "init":
        peers = {Peer(name) for name in request["node_ids"] if name != me}
    elif request["type"] == "read":
        reply["messages"] = values
    elif "message" in request:
        values.append(request["message"])
    for peer in peers if request["type"] == "broadcast" else ():
        send(me, peer.name, {"type": "tell", "message": request["message"]})
    if request["type"] != "tell":
        send(me, message["src"], reply)
