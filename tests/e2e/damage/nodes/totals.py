"""A counter that goes up and down. Each node gossips its own total."""

import node

totals, versions = {}, {}


@node.on
def add(m):
    totals[node.name] = totals.get(node.name, 0) + m["delta"]
    versions[node.name] = versions.get(node.name, 0) + 1
    node.reply(m)


@node.every(0.7)
def gossip():
    for peer in node.peers:
        node.send(peer, "state", total=totals.get(node.name, 0), version=str(versions.get(node.name, 0)))


@node.on
def state(m):
    known = versions.get(m["src"], "0")
    node.damage(m, m["version"] < known and int(m["version"]) > int(known))
    if m["version"] > known:
        totals[m["src"]], versions[m["src"]] = m["total"], m["version"]


@node.on
def read(m):
    node.reply(m, value=sum(totals.values()))


node.run()
