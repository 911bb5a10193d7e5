"""A counter. Deltas are resent until they are acknowledged, and receivers skip repetitions."""

import node

applied, pending, last = [], {}, {}


@node.on
def add(m):
    applied.append((node.name, len(applied), m["delta"]))
    for peer in node.peers:
        pending[peer, len(applied)] = m["delta"]
        node.send(peer, "delta", number=len(applied), amount=m["delta"])
    node.reply(m)


@node.every(0.5)
def resend():
    for (peer, number), amount in pending.items():
        node.send(peer, "delta", number=number, amount=amount)


@node.on
def delta(m):
    entry = (m["src"], m["number"], m["amount"])
    if last.get(m["src"]) != m["number"]:
        node.damage(m, entry in applied and m["amount"])
        applied.append(entry)
    last[m["src"]] = m["number"]
    node.reply(m, number=m["number"])


@node.on
def delta_ok(m):
    pending.pop((m["src"], m["number"]), None)


@node.on
def read(m):
    node.reply(m, value=sum(amount for _, _, amount in applied))


node.run()
