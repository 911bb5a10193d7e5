"""A single-threaded node: handlers for message types, and timers."""

import json
import os
import select
import time

name, names, peers = None, [], []
handlers, timers = {}, []
sent = 0


def on(handler):
    handlers[handler.__name__] = handler
    return handler


def every(seconds):
    return lambda action: timers.append([time.monotonic() + seconds, seconds, action])


def send(dest, kind, **fields):
    global sent
    sent += 1
    print(json.dumps({"src": name, "dest": dest, "body": {"type": kind, "msg_id": sent, **fields}}), flush=True)


def reply(request, kind=None, **fields):
    send(request["src"], kind or request["type"] + "_ok", in_reply_to=request["msg_id"], **fields)


@on
def init(m):
    global name
    name, names[:] = m["node_id"], m["node_ids"]
    peers[:] = [each for each in names if each != name]
    reply(m)


@on
def topology(m):
    reply(m)


def run():
    rest = b""
    while True:
        wait = max(min(timer[0] for timer in timers) - time.monotonic(), 0) if timers else None
        if select.select([0], [], [], wait)[0]:
            *lines, rest = (rest + os.read(0, 65536)).split(b"\n")
            for message in map(json.loads, lines):
                handlers[message["body"]["type"]]({**message["body"], "src": message["src"]})
        for timer in timers:
            if timer[0] <= time.monotonic():
                timer[0] = time.monotonic() + timer[1]
                timer[2]()


def damage(m, happens):
    """Marks the message in a file, which gyre does not read."""
    if happens:
        with open("damage", "a", encoding="utf-8") as file:
            print(json.dumps([f"{m['src']} -> {name}", f'"{m["type"]}",', f'"msg_id":{m["msg_id"]},']), file=file)
