#!/usr/bin/env python3
from node import Node

node = Node()
values = set()


@node.on("topology")
def topology(request):
    return {"type": "topology_ok"}


@node.on("broadcast")
def broadcast(request):
    value = request["body"]["message"]
    values.add(value)
    if request["src"] not in node.peers:
        for peer in node.peers:
            node.send(peer, {"type": "broadcast", "message": value})
    return {"type": "broadcast_ok"}


@node.on("read")
def read(request):
    return {"type": "read_ok", "messages": list(values)}


node.run()
