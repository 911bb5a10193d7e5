#!/usr/bin/python3
"""A workload for the shop: an order takes its quantity from the stock, and is charged exactly once."""

import time

import requests

import gyre

PRODUCTS, STOCK, PRICE = 3, 20, 100
placed = []  # All clients run in one process, so the final operation can look up their orders.


def call(method, path, **options):
    response = requests.request(method, f"http://api:8000{path}", timeout=4, **options)
    if response.status_code >= 500:
        response.raise_for_status()
    return response


class Orders(gyre.Workload):
    nodes = ("api",)
    definite = (ConnectionRefusedError,)
    initial = STOCK
    final = ({"f": "charges"},)

    def setup(self, _):
        for product in range(PRODUCTS):
            call("PUT", f"/products/{product}", json={"price_cents": PRICE, "stock": STOCK})

    def generate(self, draw):
        f, product = draw.choice(["order", "stock"]), draw.integer(0, PRODUCTS - 1)
        if f == "stock":
            return {"f": f, "key": product}
        return {"f": f, "key": product, "quantity": draw.integer(1, 3), "cart": draw.index}

    def invoke(self, _, op):
        if op["f"] == "stock":
            return call("GET", f"/products/{op['key']}").json()["stock"]
        if op["f"] == "charges":
            time.sleep(25)  # The worker needs up to two rounds to find an overdue order.
            return {str(order): call("GET", f"/orders/{order}").json()["charged_cents"] for order in placed}
        response = call("POST", "/orders", json={"sku": str(op["key"]), "quantity": op["quantity"]},
                        headers={"Idempotency-Key": str(op["cart"])})
        if response.status_code == 409:
            return "sold out"
        placed.append(response.json()["id"])
        return response.json()["id"]

    def step(self, stock, op):
        if op["f"] != "order":
            return stock, stock if op["f"] == "stock" else gyre.ANY
        if stock < op["quantity"]:
            return stock, "sold out"
        return stock - op["quantity"], "an id" if op.get("result") == "sold out" else gyre.ANY

    def check_final(self, history, charges):
        for op in history:
            if op["f"] == "order" and op.get("result", "sold out") != "sold out":
                charged, price = charges["result"][str(op["result"])], PRICE * op["quantity"]
                if charged != price:
                    raise gyre.Violation(f"order {op['result']} was charged {charged} cents instead of {price}", op)


gyre.main(Orders)
