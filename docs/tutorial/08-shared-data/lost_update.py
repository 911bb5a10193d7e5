#!/usr/bin/env python3
from node import Node, RPCError

node = Node()


def total():
    try:
        return node.rpc("lin-kv", {"type": "read", "key": "total"})["value"]
    except RPCError as error:
        if error.code == 20:  # There is no such key yet.
            return 0
        raise


@node.on("add")
def add(request):
    node.rpc("lin-kv", {"type": "write", "key": "total", "value": total() + request["body"]["delta"]})
    return {"type": "add_ok"}


@node.on("read")
def read(_):
    return {"type": "read_ok", "value": total()}


node.run()
