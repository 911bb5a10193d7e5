#!/usr/bin/env python3
import json
import sys

count = 0
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        node_id = body["node_id"]
        reply = {"type": "init_ok"}
    elif body["type"] == "generate":
        count += 1
        reply = {"type": "generate_ok", "id": f"{node_id}-{count}"}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": node_id, "dest": request["src"], "body": reply}), flush=True)
