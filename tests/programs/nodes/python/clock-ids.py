#!/usr/bin/env python3
"""Unique ids in the order of time, as Twitter's Snowflake makes them: the millisecond, a number within it, the node's name.

The clock may go back. Then this node stays with the latest millisecond that it has seen, and counts on.

Wrong on purpose with `--bug trusts-clock`, which counts anew whenever the millisecond is another one: what a clock shows
twice becomes an id twice. It is found within a few seeds of

    gyre sweep -w unique-ids --bin clock-ids.py --seeds 1-20 --rate 500 --time-limit 20 --nemesis clock
        --nemesis-interval 2 -- --bug trusts-clock
"""
import time

from bug import chosen_bug
from node import Node

bug = chosen_bug("trusts-clock")
node = Node()
latest = 0  # The millisecond of the last id,
count = 0  # and how many had it.


@node.on("generate")
def generate(message):
    global latest, count
    now = int(time.time() * 1000)
    if now > latest or (bug == "trusts-clock" and now != latest):
        latest, count = now, 0
    count += 1
    node.reply(message, {"type": "generate_ok", "id": f"{latest}-{count}-{node.node_id}"})


node.run()
