#!/usr/bin/env python3
"""Answers a read like a broadcast, and forwards each message to every node, which does the same."""
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        node_id, node_ids = body["node_id"], body["node_ids"]
    else:
        for dest in node_ids:
            print(json.dumps({"src": node_id, "dest": dest, "body": body}))
    reply = {"type": body["type"].replace("read", "broadcast") + "_ok", "in_reply_to": body["msg_id"]}
    if message["src"].startswith("c"):
        print(json.dumps({"src": node_id, "dest": message["src"], "body": reply}))
    sys.stdout.flush()
