#!/usr/bin/env python3
"""PN-counter with a primary: the first node adds, and tells the others the total.

Who gets no answer from the primary in time asks again, so a request may arrive twice; it is added once. A total that
was overtaken by a later one is ignored. What the primary tells must not get lost.

Wrong on purpose with `--bug NAME`; each is found within a few seeds of

    gyre sweep -w pn-counter --bin primary-counter.py --seeds 1-20 --rate 50 --time-limit 20 OPTIONS -- --bug NAME

adds-twice: adds what arrives twice two times; OPTIONS are --p-duplicate 0.05, or --nemesis slow --nemesis-interval 5
trusts-order: takes the total that came last for the latest; OPTIONS are --reorder 0.05
"""
import itertools

from bug import chosen_bug
from node import Node

PATIENCE_SECONDS = 0.005

bug = chosen_bug("adds-twice", "trusts-order")
node = Node()
total = 0
version = 0  # How many additions are in the total.
seen = set()  # Requests that were added.
numbers = itertools.count()
waiting = {}  # What the primary has not answered: the request, and whether it was open at the last look.


@node.on("add")
def add(message):
    delta = message["body"]["delta"]
    if node.node_id < min(node.peers, default="~"):
        grow(delta)
        node.reply(message, {"type": "add_ok"})
    else:
        number = next(numbers)
        waiting[number] = [message, False]
        ask(number)


def ask(number):
    message = waiting[number][0]

    def done(_):
        if waiting.pop(number, None):
            node.reply(message, {"type": "add_ok"})

    node.call(min(node.peers), {"type": "forward", "number": number, "delta": message["body"]["delta"]}, done)


@node.every(PATIENCE_SECONDS)
def ask_again():
    for number, entry in waiting.items():
        if entry[1]:
            ask(number)
        entry[1] = True


@node.on("forward")
def forward(message):
    request = (message["src"], message["body"]["number"])
    if bug == "adds-twice" or request not in seen:
        seen.add(request)
        grow(message["body"]["delta"])
    node.reply(message, {"type": "forward_ok"})


def grow(delta):
    global total, version
    total += delta
    version += 1
    for peer in node.peers:
        node.send(peer, {"type": "total", "total": total, "version": version})


@node.on("total")
def learn(message):
    global total, version
    if bug == "trusts-order" or message["body"]["version"] > version:
        total, version = message["body"]["total"], message["body"]["version"]


@node.on("read")
def read(message):
    node.reply(message, {"type": "read_ok", "value": total})


node.run()
