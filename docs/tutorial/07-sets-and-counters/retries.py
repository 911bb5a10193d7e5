#!/usr/bin/env python3
import itertools

from node import Node

node = Node()
total = 0
numbers = itertools.count()
unacknowledged = {}  # number -> (peer, delta)


@node.on("add")
def add(request):
    global total
    total += request["body"]["delta"]
    for peer in node.peers:
        unacknowledged[next(numbers)] = (peer, request["body"]["delta"])
    return {"type": "add_ok"}


@node.on("tell")
def hear(request):
    global total
    total += request["body"]["delta"]
    return {"type": "tell_ok"}


@node.every(0.5)
def tell():
    for number, (peer, delta) in unacknowledged.items():
        node.call(peer, {"type": "tell", "delta": delta}, lambda _, number=number: unacknowledged.pop(number, None))


@node.on("read")
def read(_):
    return {"type": "read_ok", "value": total}


node.run()
