#!/usr/bin/env python3
from node import Node

node = Node()
counts = {}  # node -> the sum of what its own clients have added


@node.on("add")
def add(request):
    counts[node.node_id] = counts.get(node.node_id, 0) + request["body"]["delta"]
    return {"type": "add_ok"}


@node.on("read")
def read(_):
    return {"type": "read_ok", "value": sum(counts.values())}


@node.on("gossip")
def merge(request):
    for name, count in request["body"]["counts"].items():
        counts[name] = max(counts.get(name, 0), count)


@node.every(0.5)
def gossip():
    for peer in node.peers:
        node.send(peer, {"type": "gossip", "counts": counts})


node.run()
