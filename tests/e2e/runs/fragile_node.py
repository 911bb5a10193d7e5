#!/usr/bin/env python3
"""A node of unique-ids with one flaw, named by its argument. Each flaw needs one kind of fault to show."""
import json
import os
import signal
import socket
import sys
import threading
import time

FLAW = sys.argv[1] if sys.argv[1:] else ""
RESTARTED = os.path.exists("started")
STARTED_AT = time.monotonic()
state = {"name": "", "next": 0, "link": None}


def save(*_):
    with open("next", "w", encoding="ascii") as file:
        file.write(f"{state['next']}\n")


def on_sigterm(*_):
    print("got SIGTERM", file=sys.stderr, flush=True)
    if FLAW == "cleans-up":
        os.remove("next")
    if FLAW != "ignores-sigterm":
        os._exit(3)


def echo_lines(connection):
    try:
        for line in connection.makefile("rb"):
            connection.sendall(line)
    except OSError as error:
        print(f"server: {error!r}", file=sys.stderr, flush=True)


def serve():
    listener = socket.create_server(("", 7000))
    while True:
        threading.Thread(target=echo_lines, args=(listener.accept()[0],), daemon=True).start()


def through_peer(peer):
    """Whether a round trip to the peer works."""
    try:
        if FLAW == "reconnects-by-address":
            peer = state["address"] = state.get("address") or socket.gethostbyname(peer)
        state["link"] = state["link"] or socket.create_connection((peer, 7000), timeout=1)
        state["link"].sendall(b"ping\n")
        if not state["link"].recv(100):
            raise OSError("closed")
        return True
    except OSError as error:
        print(f"client: {error!r}", file=sys.stderr, flush=True)
        if FLAW.startswith("reconnects"):
            state["link"] = None
        return False


def is_available():
    if FLAW == "never-recovers":
        return not RESTARTED
    if FLAW == "recovers-slowly":
        return not RESTARTED or time.monotonic() - STARTED_AT > 100
    if FLAW == "only-first-serves":
        return state["name"] == ("n1" if os.path.exists("failed-over") else "n0")
    if "reconnects" in FLAW:
        return through_peer("n1" if state["name"] == "n0" else "n0")
    return True


def answer(request):
    if request["type"] == "init":
        state["name"] = request["node_id"]
        if FLAW == f"{state['name']}-leads":
            print(json.dumps({"src": state["name"], "dest": "c0", "body": {"type": "leads"}}))
        return {"type": "init_ok"}
    if not is_available():
        return {"type": "error", "code": 11, "text": "no leader"}
    if FLAW == "slows-down" and RESTARTED:
        time.sleep(0.3)
    state["next"] += 1
    save()
    return {"type": "generate_ok", "id": f"{state['name']}-{state['next']}"}


def main():
    with open("started", "w", encoding="ascii"):
        pass
    if RESTARTED and FLAW == "only-first-serves":
        os.rename("started", "failed-over")
    if os.path.exists("next"):
        with open("next", encoding="ascii") as file:
            state["next"] = int(file.read() or 0)
    signal.signal(signal.SIGTERM, on_sigterm)
    if "reconnects" in FLAW:
        threading.Thread(target=serve, daemon=True).start()
    for line in sys.stdin:
        message = json.loads(line)
        if FLAW == "falls-silent" and RESTARTED and message["body"]["type"] != "init":
            continue
        body = {**answer(message["body"]), "in_reply_to": message["body"]["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)


main()
