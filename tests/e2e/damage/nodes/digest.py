"""A set. Additions are pushed once, and peers compare digests to repair losses."""

import node

elements = set()


def digest():
    return max(elements, default=-1)


@node.on
def add(m):
    elements.add(m["element"])
    for peer in node.peers:
        node.send(peer, "merge", items=[m["element"]])
    node.reply(m)


@node.on
def merge(m):
    elements.update(m["items"])


@node.every(2)
def repair():
    for peer in node.peers:
        node.send(peer, "compare", digest=digest(), size=len(elements))


@node.on
def compare(m):
    node.damage(m, m["digest"] == digest() and m["size"] < len(elements))
    if m["digest"] != digest():
        node.send(m["src"], "merge", items=sorted(elements))


@node.on
def read(m):
    node.reply(m, value=sorted(elements))


node.run()
