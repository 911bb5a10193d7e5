#!/usr/bin/python3
"""Two nodes that know nothing of each other: right for echo, wrong for lin-kv. `dies` and `prints` misbehave."""

import json
import sys

values = {}
served = 0
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    kind = request["type"]
    body = {"type": kind + "_ok", "in_reply_to": request["msg_id"]}
    if kind == "init":
        name = request["node_id"]
    elif kind == "echo":
        body["echo"] = request["echo"]
        served += 1
    elif kind == "write":
        values[request["key"]] = request["value"]
    elif request["key"] not in values:
        body.update(type="error", code=20)
    elif kind == "read":
        body["value"] = values[request["key"]]
    elif values[request["key"]] == request["from"]:
        values[request["key"]] = request["to"]
    else:
        body.update(type="error", code=22)
    if served == 3 and "prints" in sys.argv:
        print("three requests so far", flush=True)
    if served == 3 and "dies" in sys.argv:
        sys.exit("out of echoes")
    print(json.dumps({"src": name, "dest": message["src"], "body": body}), flush=True)
