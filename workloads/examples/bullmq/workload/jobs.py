#!/usr/bin/env python3
"""Adds jobs through app.js. gyre checks that the application keeps running, and that it works after the faults."""

import contextlib
import http.client

import gyre


class Jobs(gyre.Workload):
    nodes = ["n1"]

    def setup(self, node):
        self.invoke(node, {"f": "add"})

    def generate(self, draw):
        return {"f": "add"}

    def invoke(self, node, op):
        with contextlib.closing(http.client.HTTPConnection(node, 8000, timeout=4)) as connection:
            connection.request("POST", "/")
            response = connection.getresponse()
            text = response.read().decode()
        if response.status != 200:
            raise ConnectionError(text)
        return text


gyre.main(Jobs)
