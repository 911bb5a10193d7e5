#!/usr/bin/env python3
"""Each message that was stored is there, with its number."""

import base64
import json
import os
import sys
import time

from nats import SERVERS, ask


def find(number: int) -> str:
    for i in range(60):
        answer = ask(SERVERS[i % 3], "$JS.API.STREAM.MSG.GET.members", json.dumps({"seq": number}))
        if answer and "message" in answer:
            return base64.b64decode(answer["message"]["data"]).decode()
        if answer and answer["error"].get("err_code") == 10037:
            return "nothing"
        time.sleep(1)
    sys.exit("no server answers")


lines = []
if os.path.exists("/var/confirmed"):
    with open("/var/confirmed", encoding="utf-8") as confirmed:
        lines = confirmed.readlines()
for line in lines:
    seq, member = line.split()
    if (found := find(int(seq))) != member:
        sys.exit(f"message {seq} is {found}; it was {member}")
print(len(lines), "are there")
