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


class Status(gyre.Workload):
    """Has no check of its own: gyre's recovery check is the test."""

    def setup(self, node):
        ask(node, "/status")

    def generate(self, draw):
        return {"f": "status"}

    def invoke(self, node, op):
        return ask(node, "/status")


gyre.main(Status)
