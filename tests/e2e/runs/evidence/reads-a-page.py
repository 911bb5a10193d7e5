#!/usr/bin/python3
"""A workload that expects a page which the server lacks. It reports the first and the last request of one client."""

import http.client

import gyre


class Pages(gyre.Workload):
    final = ({"f": "get", "page": "last"},)

    def generate(self, draw):
        return {"f": "get", "page": f"page-{draw.index}"}

    def invoke(self, node, op):
        connection = http.client.HTTPConnection(node, 8000)
        connection.request("GET", f"/{op['page']}")
        return connection.getresponse().status

    def check_final(self, history, op):
        if op["result"] != 200:
            raise gyre.Violation(f"{history[0]['page']} is missing", history[0])


gyre.main(Pages)
