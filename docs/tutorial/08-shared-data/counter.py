#!/usr/bin/env python3
import sys

from node import Node, RPCError

node = Node()
service = sys.argv[1]


def total():
    try:
        return node.rpc(service, {"type": "read", "key": "total"})["value"]
    except RPCError as error:
        if error.code == 20:  # There is no such key yet.
            return 0
        raise


@node.on("add")
def add(request):
    while True:
        old = total()
        try:
            node.rpc(service, {"type": "cas", "key": "total", "from": old, "to": old + request["body"]["delta"],
                               "create_if_not_exists": True})
            return {"type": "add_ok"}
        except RPCError as error:
            if error.code != 22:  # 22: the total is no longer what it was.
                raise


@node.on("read")
def read(_):
    return {"type": "read_ok", "value": total()}


node.run()
