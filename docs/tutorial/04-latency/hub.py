#!/usr/bin/env python3
from node import Node

node = Node()
values = set()
batch = []  # At the hub: the values that the others do not have yet.


@node.on("topology")
def topology(request):
    return {"type": "topology_ok"}


@node.on("broadcast")
def broadcast(request):
    value = request["body"]["message"]
    values.add(value)
    hub = min(node.peers + [node.node_id])
    if node.node_id == hub:
        batch.append(value)
    else:
        node.send(hub, {"type": "broadcast", "message": value})
    return {"type": "broadcast_ok"}


@node.every(0.25)
def tell_all():
    if batch:
        for peer in node.peers:
            node.send(peer, {"type": "learn", "values": batch})
        batch.clear()


@node.on("learn")
def learn(request):
    values.update(request["body"]["values"])


@node.on("read")
def read(request):
    return {"type": "read_ok", "messages": list(values)}


node.run()
