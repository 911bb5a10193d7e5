#!/usr/bin/python3
"""A workload for Prometheus: a query for the last scrape interval must return a sample.

A gap during a fault is allowed. gyre's recovery check reports a gap that continues after the faults.
"""

from __future__ import annotations

import http.client
import json
import time

import gyre


def recent_samples(node: str) -> int:
    connection = http.client.HTTPConnection(node, 9090, timeout=2)
    try:
        connection.request("GET", "/api/v1/query?query=count_over_time(up%5B16s%5D)")
        response = connection.getresponse()
        if response.status != 200:
            raise gyre.Unavailable(f"HTTP {response.status}")
        series = json.load(response)["data"]["result"]
    finally:
        connection.close()
    if not series:
        raise gyre.Unavailable("no sample in the last 16 s")
    return int(series[0]["value"][1])


class Samples(gyre.Workload):
    definite = (OSError,)

    def setup(self, node: str) -> None:
        time.sleep(1)
        recent_samples(node)

    def generate(self, _: gyre.Draw) -> gyre.Op:
        return {"f": "query"}

    def invoke(self, node: str, _: gyre.Op) -> int:
        time.sleep(2)  # More frequent queries would only cost CPU time.
        return recent_samples(node)


gyre.main(Samples)
