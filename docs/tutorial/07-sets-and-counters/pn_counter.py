#!/usr/bin/env python3
from node import Node

node = Node()
counts = {}  # "n1+" -> what clients have added at n1; "n1-" -> what they have subtracted there


@node.on("add")
def add(request):
    delta = request["body"]["delta"]
    name = node.node_id + ("+" if delta >= 0 else "-")
    counts[name] = counts.get(name, 0) + abs(delta)
    return {"type": "add_ok"}


@node.on("read")
def read(_):
    value = sum(count if name.endswith("+") else -count for name, count in counts.items())
    return {"type": "read_ok", "value": value}


@node.on("gossip")
def merge(request):
    for name, count in request["body"]["counts"].items():
        counts[name] = max(counts.get(name, 0), count)


@node.every(0.5)
def gossip():
    for peer in node.peers:
        node.send(peer, {"type": "gossip", "counts": counts})


node.run()
