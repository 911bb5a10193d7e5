#!/usr/bin/env python3
from node import Node

node = Node()
values = set()
neighbours = []
unacknowledged = set()  # Pairs of a neighbour and a value.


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
                unacknowledged.add((neighbour, value))
                tell(neighbour, value)
    return {"type": "broadcast_ok"}


def tell(neighbour, value):
    def acknowledged(reply):
        unacknowledged.discard((neighbour, value))

    node.call(neighbour, {"type": "broadcast", "message": value}, acknowledged)


@node.every(0.5)
def tell_again():
    for neighbour, value in sorted(unacknowledged):
        tell(neighbour, value)


@node.on("read")
def read(request):
    return {"type": "read_ok", "messages": list(values)}


node.run()
