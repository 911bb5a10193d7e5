#!/usr/bin/env python3
"""G-set in a cluster that changes: a node that leaves first sends its elements to another. A new one gets them by gossip.

    gyre test -w g-set --bin g-set-members.py --nemesis member

Wrong on purpose with --bug leaves-at-once: elements that it had not gossiped yet are lost.
"""
from bug import chosen_bug
from node import Node, RPCError

GOSSIP_SECONDS = 0.5

bug = chosen_bug("leaves-at-once")
node = Node()
elements = set()
leaving = False


@node.on("add")
def add(request):
    if leaving:  # Nobody would hear of it.
        raise RPCError(11, "this node leaves the cluster")
    elements.add(request["body"]["element"])
    return {"type": "add_ok"}


@node.on("read")
def read(request):
    return {"type": "read_ok", "value": list(elements)}


@node.on("learn")
def learn(request):
    elements.update(request["body"]["elements"])
    return {"type": "learn_ok"}


@node.on("leave")
def leave(request):
    global leaving
    if bug != "leaves-at-once":
        leaving = True
        try:
            node.rpc(node.peers[0], {"type": "learn", "elements": list(elements)})
        except RPCError:
            leaving = False  # It stays, and says why.
            raise
    return {"type": "leave_ok"}


@node.every(GOSSIP_SECONDS)
def gossip():
    for peer in node.peers:
        node.send(peer, {"type": "learn", "elements": list(elements)})


node.run()
