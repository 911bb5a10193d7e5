#!/usr/bin/env python3
import json
import os
import sys

from step1_map import Map, run

mode = sys.argv[1]


class Store(Map):
    """Has each change in a file, from which it starts again."""

    def __init__(self, node):
        super().__init__(node)
        self.file = open("changes", "a+", encoding="utf-8")
        self.file.seek(0)
        for line in self.file:
            self.apply(json.loads(line))

    def on_request(self, request):
        reply = self.apply(request["body"])
        if reply["type"] in ("write_ok", "cas_ok"):
            print(json.dumps(request["body"]), file=self.file)
            if mode != "write":
                self.file.flush()
            if mode == "sync":
                os.fsync(self.file.fileno())
        return reply


run(Store)
