#!/usr/bin/python3
"""An echo node that writes to seq-kv in init, and waits for the answer without asking again."""
import json
import sys


def send(name, dest, body):
    print(json.dumps({"src": name, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    request = json.loads(line)
    name, body = request["dest"], request["body"]
    if body["type"] == "init":
        send(name, "seq-kv", {"type": "write", "key": name, "value": 1, "msg_id": 1})
        while json.loads(sys.stdin.readline())["src"] != "seq-kv":
            pass
    send(name, request["src"], {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})
