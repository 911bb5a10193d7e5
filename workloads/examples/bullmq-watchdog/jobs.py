#!/usr/bin/python3
import http.client

import gyre


def ask(node, path):
    connection = http.client.HTTPConnection(node, 8000, timeout=4)
    connection.request("POST", path)
    response = connection.getresponse()
    body = response.read().decode()
    if response.status != 200:
        raise OSError(f"{response.status} {body}")
    return body


class Jobs(gyre.Workload):
    """Has no check of its own: gyre's recovery check is the test."""

    def setup(self, node):
        ask(node, "/run/first")

    def generate(self, draw):
        return {"f": "run", "id": f"job-{draw.index}"}

    def invoke(self, node, op):
        return ask(node, f"/run/{op['id']}")


gyre.main(Jobs)
