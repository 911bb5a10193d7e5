#!/usr/bin/env python3
import threading

from node import Node

node = Node()
values = set()
neighbours = []


def tell(neighbour, value):
    """Says whether the neighbour answered within a second."""
    answered = threading.Event()
    node.call(neighbour, {"type": "broadcast", "message": value}, lambda reply: answered.set())
    return answered.wait(1)


@node.on("topology")
def topology(request):
    neighbours.extend(request["body"]["topology"][node.node_id])
    return {"type": "topology_ok"}


@node.on("broadcast")
def broadcast(request):
    value = request["body"]["message"]
    if value not in values:
        values.add(value)
        for neighbour in neighbours:
            if neighbour != request["src"]:
                while not tell(neighbour, value):
                    pass
    return {"type": "broadcast_ok"}


@node.on("read")
def read(request):
    return {"type": "read_ok", "messages": list(values)}


node.run()
