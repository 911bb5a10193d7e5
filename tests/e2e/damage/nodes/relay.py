"""Broadcast. Each node relays a new message to its neighbors in a line, until they acknowledge it."""

import node

seen, unconfirmed = set(), {}


def learn(message, source):
    if message not in seen:
        seen.add(message)
        place = node.names.index(node.name)
        unconfirmed[message] = set(node.names[max(place - 1, 0):place + 2]) - {node.name, source}


@node.every(0.2)
def transmit():
    for message, neighbors in unconfirmed.items():
        for neighbor in sorted(neighbors):
            node.send(neighbor, "relay", message=message)


@node.on
def broadcast(m):
    learn(m["message"], None)
    node.reply(m)


@node.on
def relay(m):
    learn(m["message"], m["src"])
    node.reply(m, message=m["message"])


@node.on
def relay_ok(m):
    node.damage(m, unconfirmed.get(m["message"], set()) - {m["src"]})
    unconfirmed.pop(m["message"], None)


@node.on
def read(m):
    node.reply(m, messages=sorted(seen))


node.run()
