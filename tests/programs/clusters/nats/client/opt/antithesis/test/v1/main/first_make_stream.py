#!/usr/bin/env python3
"""Makes a stream that all three servers keep."""

import json
import sys
import time

from nats import SERVERS, ask

for i in range(60):
    answer = ask(SERVERS[i % 3], "$JS.API.STREAM.CREATE.members",
                 json.dumps({"name": "members", "subjects": ["members"], "storage": "file", "num_replicas": 3}))
    if answer and "error" not in answer:
        sys.exit()
    print(answer)
    time.sleep(1)
sys.exit("no stream")
