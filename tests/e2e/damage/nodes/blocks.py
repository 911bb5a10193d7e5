"""Unique IDs. The first node hands out blocks of numbers."""

import node

SIZE = 10
free, waiting, blocks = [], [], []
top = 1000


def serve():
    while free and waiting:
        node.reply(waiting.pop(0), id=free.pop(0))


@node.on
def generate(m):
    waiting.append(m)
    serve()


@node.every(0.2)
def refill():
    if node.names and len(free) < 3:
        node.send(node.names[0], "reserve")


@node.on
def reserve(m):
    global top
    node.reply(m, first=top)
    top += SIZE


@node.on
def reserve_ok(m):
    node.damage(m, m["first"] in blocks)
    blocks.append(m["first"])
    free.extend(range(m["first"], m["first"] + SIZE))
    serve()


node.run()
