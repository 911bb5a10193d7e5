"""txn-list-append: n0 runs all writes and sends each append to n1, which serves reads. n1 ignores every seventh append."""

import json
import sys

lists, count = {}, 0


def send(dest, body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)


def apply(f, key, value):
    if f == "append":
        lists.setdefault(key, []).append(value)
        send("n1", {"type": "follow", "key": key, "value": value})
    return [f, key, value if f == "append" else list(lists.get(key, [])) or None]


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    client = body.get("client", message["src"])
    if body["type"] == "init":
        send(client, {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["type"] == "follow":
        count += 1
        if count % 7:
            lists.setdefault(body["key"], []).append(body["value"])
    elif body["type"] == "done":
        send(client, {"type": "txn_ok", "txn": body["txn"], "in_reply_to": body["to"]})
    elif message["dest"] == "n1" and any(f == "append" for f, _, _ in body["txn"]):
        send("n0", {**body, "client": client})
    elif "client" in body:
        send("n1", {"type": "done", "client": client, "txn": [apply(*step) for step in body["txn"]], "to": body["msg_id"]})
    else:
        send(client, {"type": "txn_ok", "txn": [apply(*step) for step in body["txn"]], "in_reply_to": body["msg_id"]})
