"""Transactions on lists. The database is one versioned value on the first node, and commits are optimistic."""

import node

version, lists, running = 0, {}, {}


@node.on
def txn(m):
    running[m["src"]] = m
    node.send(node.names[0], "load", client=m["src"], keys=[str(key) for _, key, _ in m["txn"]])


@node.on
def load(m):
    node.reply(m, client=m["client"], version=version, lists={key: lists.get(key, []) for key in m["keys"]})


@node.on
def load_ok(m):
    writes = {}
    for step in running[m["client"]]["txn"]:
        key = str(step[1])
        if step[0] == "r":
            step[2] = m["lists"][key] or None
        else:
            writes[key] = m["lists"][key] = m["lists"][key] + [step[2]]
    node.send(node.names[0], "commit", client=m["client"], version=m["version"] + 1, writes=writes)


@node.on
def commit(m):
    global version
    accepted = m["version"] >= version
    if accepted and m["writes"]:
        node.damage(m, m["version"] == version)
        version = m["version"]
        lists.update(m["writes"])
    node.reply(m, client=m["client"], accepted=accepted)


@node.on
def commit_ok(m):
    request = running.pop(m["client"])
    node.reply(request, **({"txn": request["txn"]} if m["accepted"] else {"kind": "error", "code": 30}))


node.run()
