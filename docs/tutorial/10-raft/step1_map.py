#!/usr/bin/env python3
from node import Node


class Map:
    """Each node has a map of its own."""

    def __init__(self, node):
        self.node = node
        self.values = {}
        for kind in ["read", "write", "cas"]:
            node.on(kind)(self.on_request)

    def on_request(self, request):
        return self.apply(request["body"])

    def apply(self, operation):
        kind, key = operation["type"], operation["key"]
        if kind == "write":
            self.values[key] = operation["value"]
        elif key not in self.values:
            return {"type": "error", "code": 20, "text": f"there is no {key}"}
        elif kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        elif self.values[key] != operation["from"]:
            return {"type": "error", "code": 22, "text": f"{key} is {self.values[key]}"}
        else:
            self.values[key] = operation["to"]
        return {"type": f"{kind}_ok"}


def run(kind):
    node = Node()
    kind(node)
    node.run()


if __name__ == "__main__":
    run(Map)
