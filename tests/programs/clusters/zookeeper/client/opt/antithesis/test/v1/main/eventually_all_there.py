#!/usr/bin/env python3
"""Each node that was confirmed is there, whichever server is asked."""

import os
import sys

from kazoo.client import KazooClient

confirmed = set()
if os.path.exists("/var/confirmed"):
    with open("/var/confirmed", encoding="utf-8") as file:
        confirmed = set(file.read().split())
for server in ("zoo1", "zoo2", "zoo3"):
    client = KazooClient(server + ":2181")
    client.start(timeout=60)
    client.sync("/")
    there = set(client.get_children("/members")) if client.exists("/members") else set()
    if lost := confirmed - there:
        sys.exit(f"{server} lost {', '.join(sorted(lost))}")
    client.stop()
print(len(confirmed), "are there")
