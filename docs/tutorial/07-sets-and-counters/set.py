#!/usr/bin/env python3
from node import Node

node = Node()
elements = set()


@node.on("add")
def add(request):
    elements.add(request["body"]["element"])
    return {"type": "add_ok"}


@node.on("read")
def read(_):
    return {"type": "read_ok", "value": list(elements)}


@node.on("gossip")
def merge(request):
    elements.update(request["body"]["elements"])


@node.every(0.5)
def gossip():
    for peer in node.peers:
        node.send(peer, {"type": "gossip", "elements": list(elements)})


node.run()
