#!/usr/bin/python3 -S
"""A queue node that keeps each element in a file."""

import json
import os
import sys
import time

restarted = os.path.isdir("spool")
os.makedirs("spool", exist_ok=True)
names = sorted(os.listdir("spool"))
if restarted:
    print("recovered", len(names), "elements", file=sys.stderr)
done: list[str] = []


def enqueue(element: int) -> None:
    name = str(time.time_ns())
    with open("incoming", "w") as file:
        json.dump(element, file)
    os.replace("incoming", f"spool/{name}")
    if name not in names:
        names.append(name)


def dequeue() -> object:
    if not names:
        return None
    done.append(names.pop(0))
    with open(f"spool/{done[-1]}") as file:
        return json.load(file)


for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "enqueue":
        enqueue(body["element"])
    elif body["type"] == "dequeue":
        reply["element"] = dequeue()
    while done:
        os.remove(f"spool/{done.pop()}")
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
