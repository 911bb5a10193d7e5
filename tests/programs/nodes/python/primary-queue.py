#!/usr/bin/env python3
"""A queue at one node. The others pass on to it what their clients ask.

Each request is passed on once. Where it or its reply gets lost, the client gets no answer and knows that it may have
happened. The queue is in memory: when its node is killed, it is gone.

Wrong on purpose with `--bug NAME`; each is found within the 200 seeds of

    gyre sweep -w queue --bin primary-queue.py --seeds 1-200 --node-count 5 --concurrency 10n --rate 100
        --time-limit 20 --nemesis partition --nemesis-interval 5 --latency 10 --latency-dist exponential
        --p-loss 0.05 -- --bug NAME

answers-early: tells the client that an element is in the queue before the other node has it
asks-again: asks again, whatever it is, when no answer came
queue-each: every node has a queue of its own
"""
import collections

from bug import chosen_bug
from node import Node

RETRY_SECONDS = 0.05

bug = chosen_bug("answers-early", "asks-again", "queue-each")
node = Node()
elements = collections.deque()  # At the first node.
unanswered = []


@node.on("enqueue")
def enqueue(request):
    if has_queue():
        elements.append(request["body"]["element"])
        node.reply(request, {"type": "enqueue_ok"})
        return
    if bug == "answers-early":
        node.reply(request, {"type": "enqueue_ok"})
    pass_on(request)


@node.on("dequeue")
def dequeue(request):
    if has_queue():
        node.reply(request, {"type": "dequeue_ok", "element": elements.popleft() if elements else None})
    else:
        pass_on(request)


def has_queue():
    return bug == "queue-each" or node.node_id < min(node.peers, default="~")


def pass_on(request):
    unanswered.append(request)
    ask(request)


def ask(request):
    node.call(min(node.peers), request["body"], lambda reply: answer(request, reply))


def answer(request, reply):
    if request not in unanswered:
        return
    unanswered.remove(request)
    if bug != "answers-early" or reply["type"] != "enqueue_ok":
        node.reply(request, reply)


def again():
    for request in unanswered:
        ask(request)


if bug == "asks-again":
    node.every(RETRY_SECONDS)(again)
node.run()
