#!/usr/bin/env python3
import sys

from node import Node

node = Node()
values = set()
untold = {}  # For each peer the values that it has not acknowledged.


@node.on("topology")
def topology(request):
    untold.update({peer: set() for peer in node.peers})
    return {"type": "topology_ok"}


@node.on("broadcast")
def broadcast(request):
    value = request["body"]["message"]
    values.add(value)
    for peer in node.peers:
        untold[peer].add(value)
    return {"type": "broadcast_ok"}


@node.every(0.2)
def tell_all():
    for peer in node.peers:
        if untold[peer]:
            tell(peer, set(untold[peer]))


def tell(peer, told):
    def acknowledged(reply):
        print(f"{peer} has {told}", file=sys.stderr)
        untold[peer] -= told

    node.call(peer, {"type": "learn", "values": list(told)}, acknowledged)


@node.on("learn")
def learn(request):
    values.update(request["body"]["values"])
    return {"type": "learn_ok"}


@node.on("read")
def read(request):
    return {"type": "read_ok", "messages": list(values)}


node.run()
