#!/usr/bin/env python3
"""Each message that was stored is there."""

import os
import sys

import pika

confirmed = set()
if os.path.exists("/var/confirmed"):
    with open("/var/confirmed", encoding="utf-8") as file:
        confirmed = set(file.read().split())
channel = pika.BlockingConnection(pika.ConnectionParameters(
    "mq", credentials=pika.PlainCredentials("app", "secret"), connection_attempts=60, retry_delay=1)).channel()
channel.queue_declare("members", durable=True)
there = set()
while (message := channel.basic_get("members", auto_ack=True)[2]) is not None:
    there.add(message.decode())
if lost := confirmed - there:
    sys.exit(f"lost: {', '.join(sorted(lost))}")
print(len(confirmed), "are there")
