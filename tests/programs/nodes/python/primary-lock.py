#!/usr/bin/env python3
"""A lock at one node, and a register that it protects. The others pass on to it what their clients ask.

Each request is passed on once. A client whose answer got lost may have the lock without knowing; it asks again, and gets
it with a new token. Without leases a lock whose holder is gone stays taken until then.

--lease SECONDS: the lock is taken back from a holder whose node has not been heard for so long. Then there may be two
holders for a while, the old one of which does not know: no lease can prevent that. The tokens protect the register all
the same, so that this is right with --lock-promise fencing.

Wrong on purpose with `--bug NAME`; tests/bench/zoo.tsv has the options that convict each.

lock-each: every node has a lock of its own
takes-any-token: the register does not look at tokens
token-of-release: the token counts releases, so that a holder whose lease has expired shares it with the next
"""
import argparse
import time

from node import Node

parser = argparse.ArgumentParser()
parser.add_argument("--bug", choices=["lock-each", "takes-any-token", "token-of-release"])
parser.add_argument("--lease", type=float)
options = parser.parse_args()
node = Node()
REFUSED = 22


class Lock:
    """At the first node."""
    holder = None
    last_token = 0
    releases = 0
    heard = 0.0  # When the holder's node last said that it is there.
    written = 0  # The greatest token that the register has seen.


held = set()  # Tokens of this node's clients.


def has_lock():
    return options.bug == "lock-each" or node.node_id < min(node.peers, default="~")


def acquire(body):
    expired = options.lease is not None and time.monotonic() - Lock.heard > options.lease
    if Lock.holder not in (None, body["holder"]) and not expired:
        return refusal(f"{Lock.holder} has the lock")
    Lock.holder = body["holder"]
    Lock.last_token = Lock.releases + 1 if options.bug == "token-of-release" else Lock.last_token + 1
    Lock.heard = time.monotonic()
    return {"type": "acquire_ok", "token": Lock.last_token}


def write(body):
    if body["token"] < Lock.written and options.bug != "takes-any-token":
        return refusal(f"token {Lock.written} has been used")
    Lock.written = body["token"]
    return {"type": "write_ok"}


def release(body):
    if (Lock.holder, Lock.last_token) != (body["holder"], body["token"]):
        return refusal("you no longer have the lock")
    Lock.holder = None
    Lock.releases += 1
    return {"type": "release_ok"}


def refusal(text):
    return {"type": "error", "code": REFUSED, "text": text}


def serve(carry_out):
    def handler(request):
        if has_lock():
            answer(request, carry_out(request["body"]))
        else:
            node.call(min(node.peers), request["body"], lambda reply: answer(request, reply))
    return handler


def answer(request, reply):
    if reply["type"] == "acquire_ok" and request["src"] not in node.peers:
        held.add(reply["token"])
    if request["body"]["type"] == "release":
        held.discard(request["body"]["token"])
    node.reply(request, reply)


@node.on("alive")
def alive(message):
    if Lock.last_token in message["body"]["tokens"]:
        Lock.heard = time.monotonic()


def say_alive():
    if has_lock():
        alive({"body": {"tokens": list(held)}})
    else:
        node.send(min(node.peers), {"type": "alive", "tokens": list(held)})


for kind, function in {"acquire": acquire, "write": write, "release": release}.items():
    node.on(kind)(serve(function))
if options.lease is not None:
    node.every(options.lease / 3)(say_alive)
node.run()
