#!/usr/bin/env python3
"""A node for the g-set workload that saves its elements in a file. It loses data unless it is run with --flush."""
import json
import sys

file = open("elements", "a+", encoding="utf-8")
file.seek(0)
elements = [json.loads(line) for line in file]
print(f"recovered {len(elements)} elements", file=sys.stderr)

for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "add":
        elements.append(request["element"])
        print(json.dumps(request["element"]), file=file)
        if len(elements) % 4 == 0 or "--flush" in sys.argv:
            file.flush()
    elif request["type"] == "read":
        reply["value"] = elements
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
