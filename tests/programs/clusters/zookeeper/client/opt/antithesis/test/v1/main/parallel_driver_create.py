#!/usr/bin/env python3
"""Creates a node, and notes what was confirmed."""

import sys
import uuid

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

client = KazooClient("zoo1:2181,zoo2:2181,zoo3:2181", timeout=4)
try:
    client.start(timeout=5)
    path = client.create(f"/members/{uuid.uuid4().hex}", makepath=True)
except (KazooException, KazooTimeoutError) as error:
    print(type(error).__name__)
    sys.exit()
with open("/var/confirmed", "a", encoding="utf-8") as confirmed:
    confirmed.write(path.rpartition("/")[2] + "\n")
client.stop()
