#!/usr/bin/env python3
"""A node of unique-ids with one flaw, named by its argument. A flaw that needs no fault shows from the third request on."""
import json
import os
import socket
import sys
import threading
import time
from typing import Any

FLAW = sys.argv[1] if sys.argv[1:] else ""
STARTED_AT = time.monotonic()
output = threading.Lock()


def send(src: str, dest: str, body: dict[str, Any]) -> None:
    with output:
        print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def beat(name: str, peer: str) -> None:
    while True:
        time.sleep(0.002)
        send(name, peer, {"type": "beat"})


def watch(peer: str) -> None:
    while True:
        try:
            socket.create_connection((peer, 7000)).close()
            time.sleep(1)
        except OSError:
            time.sleep(0 if FLAW == "hammers" else 0.1)


def error_of(name: str, count: int) -> str:
    """An empty text means that the node works."""
    if name == "n1" and (FLAW == "n1 follows" or (FLAW == "n1 gives up" and count > 10)):
        return "not the leader"
    if FLAW == "relapses":
        return "leader lost" if 10 < time.monotonic() - STARTED_AT < 18 else ""
    return FLAW.removeprefix("fails with ") if FLAW.startswith("fails with ") and count >= 3 else ""


def on_request(name: str, peer: str, count: int, client: str, request: dict[str, Any]) -> None:
    reply = {"type": "generate_ok", "id": f"{name}-{time.time_ns()}", "in_reply_to": request["msg_id"]}
    if FLAW == "forwards" and count == 3 and name == "n0":
        send(name, peer, {"type": "forward"})
    elif FLAW == "gossips":
        send(name, peer, {"type": "forward"})
        send(name, client, reply)
    elif FLAW == "pauses" and count == 3:
        time.sleep(45)
    elif FLAW == "piles up" and count >= 3:
        threading.Thread(target=lambda: threading.Event().wait(), daemon=True).start()  # the pile line
    elif FLAW == "blocks" and count == 3:
        threading.Event().wait()  # the blocked line
    elif FLAW == "omits the code" and count >= 3:
        send(name, client, {**reply, "type": "error"})
    elif FLAW == "repeats and aborts":
        send(name, client, {**reply, "id": 1}) if count <= 3 else os.abort()
    elif error_of(name, count):
        send(name, client, {**reply, "type": "error", "code": 11, "text": error_of(name, count)})
    elif not (FLAW == "n1 drops" and name == "n1") and not (FLAW == "beats and drops" and count >= 3):
        send(name, client, reply)
    if FLAW == "loses a thread" and count == 3:
        threading.Thread(target=lambda: request["missing"]).start()  # the dead line


def main() -> None:
    count, peer = 0, ""
    listener = socket.create_server(("", 7000)) if FLAW in ("hammers", "reconnects") else None
    for line in sys.stdin:
        message = json.loads(line)
        name, request = message["dest"], message["body"]
        if request["type"] == "init":
            peer = request["node_ids"][-1 if name == "n0" else 0]
            send(name, message["src"], {"type": "init_ok", "in_reply_to": request["msg_id"]})
            if FLAW == "beats and drops":
                threading.Timer(0.1, beat, (name, peer)).start()
            if listener is not None and name == "n0":
                threading.Timer(0.1, watch, (peer,)).start()
        elif request["type"] == "generate":
            count += 1
            on_request(name, peer, count, message["src"], request)
        elif request["type"] != "ack":
            send(name, message["src"], {"type": {"forward": "redirect", "redirect": "forward", "beat": "ack"}[request["type"]]})


main()
