#!/usr/bin/env python3
"""Small web applications for the serial checker. usage: serial_apps.py app|db|worker|workload NAME"""

import json
import queue
import sys
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.error import HTTPError
from urllib.request import urlopen

role, name = sys.argv[1:]
lock = threading.Lock()
counts: Any = Counter()
last: Any = {}
jobs: Any = queue.Queue()


def call(node: str, f: str, key: str) -> Any:
    return json.load(urlopen(f"http://{node}:8000/{f}/{key}", b""))


def database(f: str, key: str) -> Any:
    if f == "take":
        return jobs.get()
    if f == "enqueue":
        jobs.put(key)
    with lock:
        if f == "commit" or (f == "charge" and counts["commit", key]):
            counts[f, key] += 1
        return {"charged": counts["charge", key] > 0}


def application(f: str, key: str) -> Any:
    """Returns a result, or the status of a refusal."""
    start = time.monotonic()
    if name.endswith("job"):
        steps = ["look"] if f == "look" else ["enqueue", "commit"] if name == "early-job" else ["commit", "enqueue"]
        results = [call("db", step, key) for step in steps]
        return results[0] if f == "look" else {}
    if name == "cooldown" and f == "add":
        if start < last.get(key, -60) + 30:
            return 429
        time.sleep(0.02)
        last[key] = start
    if name.startswith("balance"):  # has no lock
        balance = counts[key]
        time.sleep(0.03)
        if f == "add":
            counts[key] = balance + json.loads(name.split("-")[1])
        return {"balance": balance} if f == "look" else {}
    with lock:
        waited = round((time.monotonic() - start) * 1000)
        counts[start // 900] += 1
        if f == "drop" or (name == "limit" and counts[start // 900] > 20):
            return 403 if f == "drop" else 429
        time.sleep(0.03 if name == "duration" and f == "add" else 0)
        counts[key] += f == "add"
        durations = {"spent": round((time.monotonic() - start) * 1000), "waited": waited}
        return {"count": counts[key], **(durations if name == "duration" else {})}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        result = (database if role == "db" else application)(*self.path.split("/")[1:])
        self.send_response(result if isinstance(result, int) else 200)
        self.end_headers()
        self.wfile.write(json.dumps(result).encode())


if role == "workload":
    import gyre

    class Requests(gyre.Workload):
        checker, checker_options, nodes = "serial", {"observe": "look"}, ["app"]

        def generate(self, draw: gyre.Draw) -> Any:
            return {"f": draw.choice(["add", "drop"]) if name == "forbidden" else "add"}

        def invoke(self, node: str, op: Any) -> Any:
            try:
                return call(node, op["f"], op["key"])
            except HTTPError as error:
                raise gyre.Fail(str(error)) from error

    gyre.main(Requests)
elif role == "worker":
    while True:
        call("db", "charge", call("db", "take", ""))
else:
    ThreadingHTTPServer(("", 8000), Handler).serve_forever()
