#!/usr/bin/python3
import json
import os
from urllib.request import Request, urlopen

import gyre

ROUTES = {"stars": {"create": "POST v1/user/repos", "star": "PUT v1/user/starred/ann/{key}",
                    "unstar": "DELETE v1/user/starred/ann/{key}", "look": "GET v1/repos/ann/{key}"},
          "uploads": {"upload": "PUT packages/ann/generic/{key}/1.0/{file}",
                      "look": "GET v1/packages/ann/generic/{key}/1.0/files"}}[os.environ.get("BUG") or "stars"]

class Forge(gyre.Workload):
    checker, checker_options = "serial", {"observe": ["look"], "ignore": ["owner"], "prefix-only": ["create"]}

    def generate(self, draw):
        f = draw.choice([f for f in ROUTES if f != "look"])
        return {"f": f, "file": draw.choice(["a.txt", "b.txt"])} if f == "upload" else {"f": f}

    def invoke(self, node, op):
        method, path = ROUTES[op["f"]].format(**op).split()
        body, headers = json.dumps({"name": op["key"]}).encode(), {"X-WEBAUTH-USER": "ann", "Content-Type": "application/json"}
        try:
            return json.loads(urlopen(Request(f"http://{node}:3000/api/{path}", body, headers, method=method)).read() or "null")
        except OSError as error:
            raise gyre.Fail(str(error)) if getattr(error, "code", 500) < 500 else error

gyre.main(Forge)
