#!/usr/bin/python3
"""The workload of shop.py: an order is cancelled at most once. A cancellation is made from the result of an order."""

import gyre


class Customers(gyre.Workload):
    def generate(self, draw):
        placed = draw.earlier("place")
        if placed is None or draw.choice(["place", "cancel", "cancel"]) == "place":
            return {"f": "place", "item": draw.choice(["tea", "jam"])}
        return {"f": "cancel", "path": f"/orders/{placed['result']['order']}", "version": placed["result"]["version"] + 1}

    def check(self, history):
        cancelled = {}
        for op in history:
            if op["f"] == "cancel" and op["outcome"] == "ok" and op["result"]["cancelled"]:
                if op["path"] in cancelled:
                    raise gyre.Violation("an order was cancelled twice", cancelled[op["path"]], op)
                cancelled[op["path"]] = op


gyre.main(Customers)
