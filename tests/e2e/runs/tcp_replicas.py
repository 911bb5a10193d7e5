#!/usr/bin/env python3
"""A node of lin-kv whose nodes talk over TCP. The first one has the truth and sends each change to the others, who do not wait
for it when they are read: their answers are old while they hear it late."""
import json
import socket
import sys
import threading
import time

PORT = 7000
VALUES = {}
FOLLOWERS = []
CHANGES = threading.Lock()


def change(words):
    """What the first node does with "SET 6 3" or "CAS 6 3 4", and answers."""
    with CHANGES:
        key, *before, value = words[1:]
        if before and VALUES.get(key) != before[0]:
            return "-OTHER" if key in VALUES else "-ABSENT"
        VALUES[key] = value
        for follower in FOLLOWERS:
            follower.sendall(f"SET {key} {value}\r\n".encode())
    return "+OK"


def serve(connection):
    for line in connection.makefile():
        if line.startswith("FOLLOW"):
            FOLLOWERS.append(connection)
            while True:
                time.sleep(0.1)
                connection.sendall(b"PING\r\n")
        connection.sendall(f"{change(line.split())}\r\n".encode())


def listen():
    listener = socket.create_server(("0.0.0.0", PORT))
    while True:
        threading.Thread(target=serve, args=(listener.accept()[0],), daemon=True).start()


def follow(first):
    connection = socket.create_connection((first, PORT))
    connection.sendall(b"FOLLOW\r\n")
    for line in connection.makefile():
        if line.startswith("SET"):
            _, key, value = line.split()
            VALUES[key] = value


def ask(first, own, words):
    if first == own:
        return change(words)
    with socket.create_connection((first, PORT)) as connection:
        connection.sendall(f"{' '.join(words)}\r\n".encode())
        return connection.makefile().readline().strip()


def answer(first, own, body):
    key = str(body["key"])
    if body["type"] == "read":
        return {"type": "read_ok", "value": int(VALUES[key])} if key in VALUES else {"type": "error", "code": 20, "text": "absent"}
    words = ["SET", key, body["value"]] if body["type"] == "write" else ["CAS", key, body["from"], body["to"]]
    said = ask(first, own, list(map(str, words)))
    codes = {"-ABSENT": 20, "-OTHER": 22}
    return {"type": "error", "code": codes[said], "text": said} if said in codes else {"type": f"{body['type']}_ok"}


def reply(message, body):
    body["in_reply_to"] = message["body"]["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)


def main():
    first = own = None
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            first, own = body["node_ids"][0], body["node_id"]
            if own == first:
                threading.Thread(target=listen, daemon=True).start()
            else:
                threading.Thread(target=follow, args=(first,), daemon=True).start()
            reply(message, {"type": "init_ok"})
        else:
            threading.Thread(target=lambda m=message: reply(m, answer(first, own, m["body"])), daemon=True).start()


if __name__ == "__main__":
    main()
