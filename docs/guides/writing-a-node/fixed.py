#!/usr/bin/env python3
import json
import sys

for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if request["type"] == "init":
        node_id = request["node_id"]
        body = {"type": "init_ok"}
    elif request["type"] == "generate":
        body = {"type": "generate_ok", "id": f"{message['src']}-{request['msg_id']}"}
    body["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": node_id, "dest": message["src"], "body": body}), flush=True)
