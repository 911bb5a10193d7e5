#!/usr/bin/python3
"""A map for lin-kv that has one copy, at n1, and no cas: the adapter of a service that can only get and put."""
import json
import sys


def send(name, dest, body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


values = {}
for line in sys.stdin:
    request = json.loads(line)
    name, body = request["dest"], request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "cas":
        reply.update(type="error", code=10, text="not supported")
    elif body["type"] != "init" and name != "n1":
        print(json.dumps(dict(request, dest="n1")), flush=True)  # which answers the client
        continue
    elif body["type"] == "write":
        values[body["key"]] = body["value"]
    elif body["type"] == "read" and body["key"] in values:
        reply["value"] = values[body["key"]]
    elif body["type"] == "read":
        reply.update(type="error", code=20, text="no such key")
    send(name, request["src"], reply)
