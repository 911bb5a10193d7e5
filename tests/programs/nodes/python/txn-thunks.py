#!/usr/bin/env python3
"""Txn-list-append with a root in the service lin-kv that has the name of a thunk for each key; thunks never change.

The lists are in the service lww-kv, each version under a name of its own (NODE-NUMBER). A transaction reads the root
and the thunks of its keys, writes new thunks for the lists that it changes, and takes effect when the root, with their
names, is set; else it is refused (30, txn-conflict). A thunk that a replica of lww-kv does not have yet is asked for
until it does: that nobody changes it makes an eventually consistent service good enough.
"""
import itertools

from node import Node, RPCError
from txn import CONFLICT, after, cas, read, write

RETRY_SECONDS = 0.01

node = Node()
numbers = itertools.count(1)


def read_thunk(name):
    while True:
        value = read(node, "lww-kv", name)
        if value is not None:
            return value
        node.sleep(RETRY_SECONDS)


def write_thunk(value):
    name = f"{node.node_id}-{next(numbers)}"
    write(node, "lww-kv", name, value)
    return name


@node.on("txn")
def txn(request):
    before = read(node, "lin-kv", "root", {})
    names = {str(key) for _, key, _ in request["body"]["txn"]}
    lists = {key: read_thunk(before[key]) for key in sorted(names) if key in before}
    changed = set()
    done = []
    for f, key, value in request["body"]["txn"]:
        old = lists.get(str(key))
        done.append([f, key, old if f == "r" else value])
        if f == "append":
            lists[str(key)] = after(f, old, value)
            changed.add(str(key))
    if changed:
        root = {**before, **{key: write_thunk(lists[key]) for key in sorted(changed)}}
        if not cas(node, "lin-kv", "root", before, root):
            raise RPCError(CONFLICT, "the root was set by another transaction")
    return {"type": "txn_ok", "txn": done}


node.run()
