#!/usr/bin/python3
"""A workload for Alertmanager: each acknowledged silence must be in every final read."""

import json
import urllib.request

import gyre


def call(node, path, body=None):
    request = urllib.request.Request(f"http://{node}:9093/api/v2/{path}", body and json.dumps(body).encode(),
                                     {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=3) as response:
        return json.load(response)


class Silences(gyre.Workload):
    final = ({"f": "all"},)

    def setup(self, node):
        assert len(call(node, "status")["cluster"]["peers"]) == len(self.nodes)

    def generate(self, draw):
        return {"f": "add", "id": f"row-{draw.index}"}

    def invoke(self, node, op):
        if op["f"] == "all":
            return [silence["comment"] for silence in call(node, "silences")]
        call(node, "silences", {"matchers": [{"name": "a", "value": op["id"], "isRegex": False}], "createdBy": "test",
                                "startsAt": "2030-01-01T00:00:00Z", "endsAt": "2031-01-01T00:00:00Z", "comment": op["id"]})
        return True

    def check_final(self, history, op):
        for add in history:
            if add["f"] == "add" and add["outcome"] == "ok" and add["id"] not in op["result"]:
                raise gyre.Violation(f"{add['id']} was acknowledged and is gone", add)


gyre.main(Silences)
