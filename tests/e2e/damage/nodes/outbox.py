"""Broadcast. Each peer has an outbox, which is resent until it is acknowledged."""

import node

seen, outbox = set(), {}


@node.on
def broadcast(m):
    seen.add(m["message"])
    for peer in node.peers:
        outbox.setdefault(peer, set()).add(m["message"])
    node.reply(m)


@node.every(0.3)
def flush():
    for peer, waiting in outbox.items():
        if waiting:
            node.send(peer, "batch", messages=sorted(waiting))


@node.on
def batch(m):
    seen.update(m["messages"])
    node.reply(m, messages=m["messages"])


@node.on
def batch_ok(m):
    node.damage(m, outbox[m["src"]] - set(m["messages"]))
    outbox[m["src"]].clear()


@node.on
def read(m):
    node.reply(m, messages=sorted(seen))


node.run()
