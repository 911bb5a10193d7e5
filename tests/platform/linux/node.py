#!/usr/bin/env python3
"""One machine's program of a row, in both worlds: it begins with the message `init`, as a node of gyre does.

usage: node.py ROW
       node.py ROW FOLDER...    says what the row's program finds in each of these after a power failure
"""

from __future__ import annotations

import json
import os
import sys
import threading

import row
import table

ALIVE = "node-was-here"  # a file that outlives a power failure


def answer(line: str) -> str:
    """Any request is answered; the node's name is returned."""
    message = json.loads(line)
    body = message["body"]
    reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    name: str = message["dest"]
    return name


def answer_all() -> None:
    for line in sys.stdin:
        answer(line)
    os._exit(0)


def begins_again() -> bool:
    """Whether a program ran here before. Remembers that one did."""
    if os.path.exists(ALIVE):
        return True
    file = os.open(ALIVE, os.O_WRONLY | os.O_CREAT)
    os.fsync(file)
    os.close(file)
    folder = os.open(".", os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)
    return False


def main() -> None:
    subject = table.rows()[sys.argv[1]]
    if len(sys.argv) > 2 and subject.finds:
        for folder in sys.argv[2:]:
            os.chdir(folder)
            row.tell(subject.finds())
        return
    print("ready", file=sys.stderr, flush=True)
    name = answer(sys.stdin.readline())
    row.begin()
    threading.Thread(target=answer_all, daemon=True).start()
    if subject.finds and begins_again():
        row.tell(subject.finds())
    else:
        subject.programs.get(name, subject.programs["n1"])()
    print("done", file=sys.stderr, flush=True)
    threading.Event().wait()


if __name__ == "__main__":
    main()
