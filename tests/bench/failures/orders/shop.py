#!/usr/bin/python3
"""A node that takes orders, and gives each a random id. Its bug: it does not save a cancellation."""

import json
import os
import sys
import uuid

orders = {}
if os.path.exists("orders"):
    with open("orders", encoding="utf-8") as saved:
        orders = json.load(saved)


def save():
    with open("orders.new", "w", encoding="utf-8") as file:
        json.dump(orders, file)
    os.replace("orders.new", "orders")


def respond(body):
    if body["type"] == "place":
        order = str(uuid.uuid4())
        orders[order] = {"item": body["item"], "version": 1}
        save()
        return {"order": order, "version": 1}
    if body["type"] == "cancel":
        order = orders.get(body["path"].removeprefix("/orders/"))
        if order is None or order["version"] + 1 != body["version"]:
            return {"cancelled": False}
        order["version"] += 1
        return {"cancelled": True}
    return {}


for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    response = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **respond(request)}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": response}), flush=True)
