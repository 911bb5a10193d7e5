#!/usr/bin/env python3
"""Txn-list-append and txn-rw-register by two-phase locking, with locks and values in the service lin-kv.

A lock is a key `lock-KEY` that is set from "free" to the transaction's name by cas. A transaction first takes the locks
of all its keys, in their order, so that none waits for another in a circle; then it reads and writes; then it gives
them back. What waits too long gives back what it has and is refused (30, txn-conflict). A node that is killed keeps
its locks for ever. Strictly serializable.

Wrong on purpose with `--bug lost-update`, found within the 200 seeds of

    gyre sweep -w txn-rw-register --bin txn-2pl.py --seeds 1-200 --rate 100 --time-limit 5
        --consistency-models cursor-stability -- --bug lost-update

It reads first, and locks only what it writes. Right for read-committed.
"""
import itertools
import random

from bug import chosen_bug
from node import Node, RPCError
from txn import CONFLICT, after, cas, read, write

TRIES = 40
BACK_OFF_SECONDS = 0.02

bug = chosen_bug("lost-update")
node = Node()
numbers = itertools.count(1)


def lock(key, owner):
    for _ in range(TRIES):
        if cas(node, "lin-kv", f"lock-{key}", "free", owner):
            return
        node.sleep(random.uniform(0, BACK_OFF_SECONDS))
    raise RPCError(CONFLICT, f"key {key} is locked for too long")


def read_all(keys):
    return {key: read(node, "lin-kv", f"value-{key}") for key in keys}


@node.on("txn")
def txn(request):
    operations = request["body"]["txn"]
    owner = f"{node.node_id}-{next(numbers)}"
    locked = []
    try:
        keys = sorted({key for _, key, _ in operations})
        written = sorted({key for f, key, _ in operations if f != "r"})
        if bug == "lost-update":
            values = read_all(keys)
        for key in written if bug == "lost-update" else keys:
            lock(key, owner)
            locked.append(key)
        if bug != "lost-update":
            values = read_all(keys)
        done = []
        for f, key, value in operations:
            done.append([f, key, values[key] if f == "r" else value])
            if f != "r":
                values[key] = after(f, values[key], value)
        for key in written:
            write(node, "lin-kv", f"value-{key}", values[key])
        return {"type": "txn_ok", "txn": done}
    finally:
        for key in locked:
            write(node, "lin-kv", f"lock-{key}", "free")


node.run()
