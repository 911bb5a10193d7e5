#!/usr/bin/env python3
import base64
import http.client
import json
import sys

import adapter

stale = "--stale" in sys.argv
Failure = adapter.DefiniteError if "--hasty" in sys.argv else OSError


def start(node):
    members = ",".join(f"{name}=http://{name}:2380" for name in node.names)
    node.run("etcd", "--name", node.name, "--initial-cluster", members,
             "--listen-peer-urls", "http://0.0.0.0:2380", "--initial-advertise-peer-urls", f"http://{node.name}:2380")


def encoded(value):
    return base64.b64encode(json.dumps(value).encode()).decode()


class Client:
    def __init__(self, _):
        self.http = http.client.HTTPConnection("127.0.0.1", 2379, timeout=10)

    def call(self, path, body):
        self.http.request("POST", f"/v3/kv/{path}", json.dumps(body))
        response = self.http.getresponse()
        text = response.read()
        if response.status != 200:
            raise Failure(text)
        return json.loads(text)

    def prepare(self):
        self.call("range", {"key": encoded("any")})

    def read(self, request):
        found = self.call("range", {"key": encoded(request["key"]), "serializable": stale}).get("kvs")
        if not found:
            raise adapter.DefiniteError("no such key", adapter.KEY_DOES_NOT_EXIST)
        return {"value": json.loads(base64.b64decode(found[0]["value"]))}

    def write(self, request):
        self.call("put", {"key": encoded(request["key"]), "value": encoded(request["value"])})

    def cas(self, request):
        key = encoded(request["key"])
        done = self.call("txn", {
            "compare": [{"key": key, "target": "VALUE", "result": "EQUAL", "value": encoded(request["from"])}],
            "success": [{"request_put": {"key": key, "value": encoded(request["to"])}}]})
        if not done.get("succeeded"):
            raise adapter.DefiniteError("another value", adapter.PRECONDITION_FAILED)


adapter.main("etcd", start, Client)
