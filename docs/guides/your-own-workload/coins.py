#!/usr/bin/env python3
import json
from urllib.error import HTTPError
from urllib.request import urlopen

import gyre


class Coins(gyre.Workload):
    checker = "serial"
    checker_options = {"observe": ["balance"]}

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": draw.choice(["earn", "spend"])}

    def invoke(self, node: str, op: gyre.Op) -> object:
        try:
            return json.load(urlopen(f"http://{node}:8000/{op['f']}/{op['key']}", b""))
        except HTTPError as error:
            raise gyre.Fail(str(error)) if error.code < 500 else error


gyre.main(Coins)
