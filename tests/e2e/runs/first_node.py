#!/usr/bin/env python3
"""A node of five workloads with one mistake that people make in their first node, which its argument names."""
import json
import os
import queue
import sys
import time

FAULT = sys.argv[1]
ANSWERS = queue.Queue()


def send(message):
    text = json.dumps(message)
    if FAULT == "no-flush":
        print(text)
    elif FAULT == "no-newline":
        print(text, end="", flush=True)
    elif FAULT == "dict":
        print(message, flush=True)
    elif FAULT == "indented":
        print(json.dumps(message, indent=2), flush=True)
    elif FAULT == "empty-line":
        print("\n" + text, flush=True)
    elif FAULT == "debug":
        print("sending", message["body"]["type"], flush=True)
        print(text, flush=True)
    else:
        print(text, flush=True)


def answer_init(reply):
    """What becomes of the reply to init."""
    if FAULT == "no-reply-to":
        del reply["in_reply_to"]
    elif FAULT == "reply-to-text":
        reply["in_reply_to"] = str(reply["in_reply_to"])
    elif FAULT == "reply-to-one":
        reply["in_reply_to"] = 1


def before_answer(request):
    """What a handler does before it answers."""
    if FAULT == "sleeps":
        time.sleep(20)
    elif FAULT == "waits":
        send({"src": request["dest"], "dest": "lin-kv", "body": {"type": "read", "key": 0, "msg_id": 1}})
        ANSWERS.get()  # which nobody fills, as that were to be done by the loop that waits here
    elif FAULT == "misspells":
        send({"src": request["dest"], "dest": "lin_kv", "body": {"type": "read", "key": 0, "msg_id": 1}})


class Node:
    def __init__(self):
        self.name = ""
        self.others = []
        self.values = []
        self.registers = {}

    def answer(self, body, reply):
        """Adds to the reply what the request asks for."""
        kind = body["type"]
        if kind == "init":
            self.name = body["node_id"]
            self.others = [name for name in body["node_ids"] if name != body["node_id"]]
            answer_init(reply)
        elif kind == "echo":
            reply["echo"] = body["echo"]
        elif kind == "generate":
            reply["id"] = f"{self.name}-{body['msg_id']}"
        elif kind == "add":
            self.values.append(body["element"])
        elif kind == "broadcast":
            self.values.append(body["message"])
        elif kind == "write":
            self.registers[body["key"]] = body["value"]
        elif kind == "cas":
            reply.update(type="error", code=22, text="another value")
        elif kind == "read" and "key" in body:
            value = self.registers.get(body["key"])
            reply["value"] = str(value) if FAULT == "text" and value is not None else value
        elif kind == "read":
            values = [str(value) for value in self.values] if FAULT == "text" else self.values
            reply["value"] = reply["messages"] = values
        if FAULT == "refuses" and kind not in ("init", "topology") and body["msg_id"] > 1:
            reply.clear()
            reply.update(type="error", code=11, text="no leader", in_reply_to=body["msg_id"])

    def take(self, request):
        body = request["body"]
        if "msg_id" not in body:  # a value from another node
            self.values.append(body["message"])
            return
        if body["type"] not in ("init", "topology"):
            before_answer(request)
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        self.answer(body, reply)
        if FAULT == "ignores" and body["type"] != "init":
            return
        if FAULT == "same-ends" and body["type"] != "init":
            send({"src": request["src"], "dest": request["dest"], "body": reply})
            return
        send({"src": request["dest"], "dest": request["src"], "body": reply})
        if FAULT == "twice" and body["type"] != "init":
            send({"src": request["dest"], "dest": request["src"], "body": reply})
        if body["type"] == "broadcast":  # once, whatever becomes of it
            for other in self.others:
                send({"src": request["dest"], "dest": other, "body": {"type": "share", "message": body["message"]}})


def lines():
    if FAULT != "polls":
        yield from sys.stdin
        return
    os.set_blocking(0, False)
    rest = b""
    while True:
        try:
            rest += os.read(0, 65536)
        except BlockingIOError:
            continue
        *whole, rest = rest.split(b"\n")
        yield from whole


def main():
    if FAULT == "no-loop":
        return
    node = Node()
    for line in lines():
        node.take(json.loads(line))


if __name__ == "__main__":
    main()
