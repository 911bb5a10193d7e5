#!/usr/bin/env python3
import sys

from node import Node, RPCError

node = Node()
service = sys.argv[1]


def read(key, default):
    while True:
        try:
            return node.rpc(service, {"type": "read", "key": key})["value"]
        except RPCError as error:
            if error.code == 20:  # There is no such key yet.
                return default
            if error.code != 0:  # 0: no answer came. Nothing has changed, so ask again.
                raise


def change(key, default, function):
    """Sets the value of a key to function(value), and returns what it was before."""
    while True:
        old = read(key, default)
        try:
            node.rpc(service, {"type": "cas", "key": key, "from": old, "to": function(old),
                               "create_if_not_exists": True})
            return old
        except RPCError as error:
            if error.code != 22:
                raise


@node.on("send")
def send(request):
    log = change(request["body"]["key"], [], lambda log: [*log, request["body"]["msg"]])
    return {"type": "send_ok", "offset": len(log)}


@node.on("poll")
def poll(request):
    msgs = {key: list(enumerate(read(key, [])))[start:] for key, start in request["body"]["offsets"].items()}
    return {"type": "poll_ok", "msgs": msgs}


@node.on("commit_offsets")
def commit(request):
    for key, offset in request["body"]["offsets"].items():
        change(f"committed {key}", 0, lambda old, offset=offset: max(old, offset))
    return {"type": "commit_offsets_ok"}


@node.on("list_committed_offsets")
def committed(request):
    offsets = {key: read(f"committed {key}", None) for key in request["body"]["keys"]}
    return {"type": "list_committed_offsets_ok",
            "offsets": {key: offset for key, offset in offsets.items() if offset is not None}}


node.run()
