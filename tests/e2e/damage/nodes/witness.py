"""Echo. A majority must have seen a request before it is answered."""

import node

rounds = {}


@node.on
def echo(m):
    number = len(rounds)
    rounds[number] = {"request": m, "votes": {node.name}}
    for peer in node.peers:
        node.send(peer, "show", round=number, text=m["echo"])


@node.on
def show(m):
    node.reply(m, round=m["round"], text=m["text"])


@node.on
def show_ok(m):
    current = rounds.get(m["round"])
    if current is None:
        return
    current["votes"].add(m["src"])
    if len(current["votes"]) > len(node.names) // 2:
        node.damage(m, m["text"] != current["request"]["echo"])
        node.reply(rounds.pop(m["round"])["request"], echo=m["text"])


node.run()
