#!/usr/bin/env python3
"""Txn-list-append with the whole database under one key of the service lin-kv, as Datomic has one root.

A transaction reads the root, is applied to it, and takes effect when the root is set to the result and was the one
that it had read; else it is refused (30, txn-conflict). Strictly serializable, and slow: every two transactions that
write conflict.

Wrong on purpose with `--bug stale-snapshot`, found as G-single-item-realtime within the 200 seeds of

    gyre sweep -w txn-list-append --bin txn-root.py --seeds 1-200 --rate 50 --time-limit 10 -- --bug stale-snapshot

The root is then in seq-kv, whose reads may be old. Right for serializable.
"""
from bug import chosen_bug
from node import Node, RPCError
from txn import CONFLICT, after, cas, read

bug = chosen_bug("stale-snapshot")
service = "seq-kv" if bug == "stale-snapshot" else "lin-kv"
node = Node()


@node.on("txn")
def txn(request):
    before = read(node, service, "root", {})
    root = dict(before)
    done = []
    for f, key, value in request["body"]["txn"]:
        old = root.get(str(key))
        done.append([f, key, old if f == "r" else value])
        if f == "append":
            root[str(key)] = after(f, old, value)
    if root != before and not cas(node, service, "root", before, root):
        raise RPCError(CONFLICT, "the root was set by another transaction")
    return {"type": "txn_ok", "txn": done}


node.run()
