#!/usr/bin/env python3
"""An echo node with a pool of worker threads. The argument names a flaw that shows at the fifth request."""
import json
import queue
import sys
import threading
import time
from typing import Any

FLAW = sys.argv[1] if sys.argv[1:] else ""
requests: "queue.Queue[dict[str, Any]]" = queue.Queue()
served: list[int] = []
limits: dict[str, int] = {}
state_lock = threading.Lock()
output_lock = threading.Lock()


def position(wanted: int) -> int:
    at = 0
    while served[at] != wanted:  # the loop line
        if FLAW != "loop" or len(served) != 5:  # the loop line
            at += 1
    return at


def report() -> None:
    with output_lock:
        time.sleep(0.01)
        with state_lock:  # the deadlock line
            print("served", len(served), file=sys.stderr)


def handle(request: dict[str, Any]) -> None:
    body = {"type": "init_ok", "in_reply_to": request["body"]["msg_id"]}
    with state_lock:
        if request["body"]["type"] == "echo":
            served.append(request["body"]["msg_id"])
            body.update(type="echo_ok", echo=request["body"]["echo"], position=position(served[-1]))
            if FLAW == "deadlock" and len(served) == 5:
                threading.Thread(target=report, daemon=True).start()
                time.sleep(0.005)
        with output_lock:  # the deadlock line
            print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


def work() -> None:
    while True:
        handle(requests.get())


def read() -> None:
    for count, line in enumerate(sys.stdin):
        request = json.loads(line)
        if FLAW == "dead" and count == 5:
            limits[request["src"]] += 1  # the dead line
        requests.put(request)


for target in (read, work, work, work):
    threading.Thread(target=target, daemon=True).start()
while True:
    time.sleep(0.1)
