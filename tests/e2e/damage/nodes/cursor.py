"""A set. Each node streams its own additions to its peers, which ask for what they have missed."""

import node

own, elements, cursors = [], set(), {}


@node.on
def add(m):
    own.append(m["element"])
    elements.add(m["element"])
    for peer in node.peers:
        node.send(peer, "entries", start=len(own) - 1, items=own[-1:])
    node.reply(m)


@node.on
def entries(m):
    cursor = cursors.get(m["src"], 0)
    node.damage(m, m["start"] > cursor)
    elements.update(m["items"])
    cursors[m["src"]] = max(cursor, m["start"] + len(m["items"]))


@node.every(1)
def catch_up():
    for peer in node.peers:
        node.send(peer, "fetch", start=cursors.get(peer, 0))


@node.on
def fetch(m):
    if own[m["start"]:]:
        node.send(m["src"], "entries", start=m["start"], items=own[m["start"]:])


@node.on
def read(m):
    node.reply(m, value=sorted(elements))


node.run()
