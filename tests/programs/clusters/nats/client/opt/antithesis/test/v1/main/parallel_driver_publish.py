#!/usr/bin/env python3
"""Publishes a message, and notes that it was stored."""

import random
import uuid

from nats import SERVERS, ask

member = uuid.uuid4().hex
answer = ask(random.choice(SERVERS), "members", member)
if answer and "seq" in answer:
    with open("/var/confirmed", "a", encoding="utf-8") as confirmed:
        confirmed.write(f"{answer['seq']} {member}\n")
