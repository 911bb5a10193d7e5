#!/usr/bin/env python3
from node import Node

node = Node()
values = set()
neighbours = []


@node.on("topology")
def topology(request):
    neighbours.extend(request["body"]["topology"][node.node_id])
    return {"type": "topology_ok"}


@node.on("broadcast")
def broadcast(request):
    value = request["body"]["message"]
    values.add(value)
    for neighbour in neighbours:
        node.send(neighbour, {"type": "broadcast", "message": value})
    return {"type": "broadcast_ok"}


@node.on("read")
def read(request):
    return {"type": "read_ok", "messages": list(values)}


node.run()
