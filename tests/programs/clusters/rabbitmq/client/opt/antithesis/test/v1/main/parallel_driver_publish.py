#!/usr/bin/env python3
"""Publishes a durable message, and notes that it was stored."""

import os
import sys
import uuid

import pika

server = pika.ConnectionParameters("mq", credentials=pika.PlainCredentials("app", "secret"), socket_timeout=5, heartbeat=5)
message = uuid.uuid4().hex
try:
    channel = pika.BlockingConnection(server).channel()
    channel.queue_declare("members", durable=True)
    channel.confirm_delivery()
    properties = pika.BasicProperties(delivery_mode=2, expiration="8000" if os.environ["BUG"] == "expires" else None)
    channel.basic_publish("", "members", message.encode(), properties, mandatory=True)
except (OSError, pika.exceptions.AMQPError) as error:
    print(type(error).__name__)
    sys.exit()
with open("/var/confirmed", "a", encoding="utf-8") as confirmed:
    confirmed.write(message + "\n")
