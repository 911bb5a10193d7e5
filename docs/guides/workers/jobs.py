#!/usr/bin/python3
import urllib.request

import gyre


class Jobs(gyre.Workload):
    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "run", "id": draw.index}

    def invoke(self, node: str, op: gyre.Op) -> None:
        urllib.request.urlopen(f"http://{node}:8000/{op['id']}", data=b"", timeout=4).close()


gyre.main(Jobs)
