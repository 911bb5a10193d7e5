#!/usr/bin/python3
import json
from urllib.request import Request, urlopen

import gyre


class Shopping(gyre.Workload):
    checker = "serial"
    checker_options = {"observe": ["report"]}

    def generate(self, draw):
        f = draw.choice(["stock", "sign-in", "buy", "return"])
        bought = draw.earlier("buy") if f == "return" else None
        return {"f": f, "order": bought["result"]["id"]} if bought else {"f": f}

    def invoke(self, node, op):
        method, path = {"stock": "PUT products/{key}", "sign-in": "POST customers/{key}", "buy": "POST products/{key}/buy",
                        "return": f"POST orders/{op.get('order')}/return", "report": "GET report/{key}"}[op["f"]].split()
        try:
            return json.load(urlopen(Request(f"http://{node}:8000/{path.format(**op)}", method=method), timeout=10))
        except OSError as error:
            raise gyre.Fail(str(error)) if getattr(error, "code", 500) < 500 else error


gyre.main(Shopping)
