#!/usr/bin/env python3
"""Publishes QoS 2 messages at n1, whose bridge forwards them to n0. A subscriber at n0 must not receive one twice.

Mosquitto does not save a message before it acknowledges it. The workload therefore does not check for losses.
"""

import contextlib
import socket

import gyre

CONNECT, PUBLISH_QOS_2, PUBREL, SUBSCRIBE = 0x10, 0x34, 0x62, 0x82
PACKET_ID = b"\0\1"


def string(text):
    return len(text).to_bytes(2, "big") + text.encode()


TOPIC = string("numbers")


def read(connection, size):
    data = b""
    while len(data) < size:
        if not (part := connection.recv(size - len(data))):
            raise ConnectionError("the broker closed the connection")
        data += part
    return data


def receive(connection):
    """Returns a packet's body. Every packet here is below 128 bytes, so its length takes one byte."""
    return read(connection, read(connection, 2)[1])


def request(connection, kind, body):
    connection.sendall(bytes([kind, len(body)]) + body)
    return receive(connection)


def session(node, client, clean):
    connection = socket.create_connection((node, 1883), timeout=2)
    request(connection, CONNECT, string("MQTT") + bytes([4, 2 if clean else 0, 0, 0]) + string(client))
    return connection


class Bridge(gyre.Workload):
    nodes = ["n1"]
    final = [{"f": "receive"}]

    def setup(self, node):
        with session("n0", "subscriber", clean=False) as connection:
            request(connection, SUBSCRIBE, PACKET_ID + TOPIC + b"\2")

    def connect(self, node):
        self.publisher = session(node, "", clean=True)

    def generate(self, draw):
        return {"f": "publish", "n": str(draw.index)}

    def invoke(self, node, op):
        if op["f"] == "publish":
            request(self.publisher, PUBLISH_QOS_2, TOPIC + PACKET_ID + op["n"].encode())
            request(self.publisher, PUBREL, PACKET_ID)
            return None
        messages = {}  # By packet id, since a packet that repeats its id is not a second message.
        with session("n0", "subscriber", clean=False) as connection, contextlib.suppress(socket.timeout):
            while body := receive(connection).removeprefix(TOPIC):
                messages[body[:2]] = body[2:].decode()
        return list(messages.values())

    def check_final(self, history, received):
        for op in history:
            if op["f"] == "publish" and received["result"].count(op["n"]) > 1:
                raise gyre.Violation("a QoS 2 message arrived twice", op)


gyre.main(Bridge)
