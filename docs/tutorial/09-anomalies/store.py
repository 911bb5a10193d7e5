#!/usr/bin/env python3
import random
import sys
import threading
import time

from node import Node

level = sys.argv[1]
isolated = level in ("snapshot", "serializable", "stale")
node = Node()
values = {}  # A value is replaced, never changed, so that a copy of this is a snapshot.
old_values = {}  # As they were up to 0.1 s ago.


def after(writes, key, value):
    """The value of a key after some writes."""
    for f, written, new in writes:
        if written == key:
            value = new if f == "w" else [*(value or []), new]
    return value


def execute(txn):
    """Fills in what the transaction reads. Returns whether it was committed."""
    start = dict(values)
    if level == "stale" and all(f == "r" for f, _, _ in txn):
        start = old_values
    writes = []
    for operation in txn:
        time.sleep(random.uniform(0, 0.01))  # Meanwhile others go on.
        f, key, _ = operation
        if f == "r":
            operation[2] = after(writes, key, (start if isolated else values).get(key))
        elif level == "none":
            values[key] = after([operation], key, values.get(key))
        else:
            writes.append(operation)

    if random.random() < 0.1:  # Something else is wrong with it.
        return False
    checked = writes if level == "snapshot" else txn
    if isolated and writes and any(values.get(key) != start.get(key) for _, key, _ in checked):
        return False
    values.update({key: after(writes, key, values.get(key)) for _, key, _ in writes})
    return True


def answer(request):
    txn = request["body"]["txn"]
    if execute(txn):
        node.reply(request, {"type": "txn_ok", "txn": txn})
    else:
        node.reply(request, {"type": "error", "code": 30, "text": "refused"})


@node.on("txn")
def on_txn(request):
    threading.Thread(target=answer, args=[request], daemon=True).start()


@node.every(0.1)
def keep_old_values():
    global old_values
    old_values = dict(values)


node.run()
