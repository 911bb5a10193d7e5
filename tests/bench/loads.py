#!/usr/bin/python3
"""Measures how often each built-in load detects one lost write (docs/internals/benchmarks.md).

usage: tests/bench/loads.py GYRE

This file is also the node. It acknowledges one write, at a random time, without storing it.
"""

from __future__ import annotations

import json
import random
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path
from typing import Any

Body = dict[str, Any]

SEEDS = 50
LOADS = ("lin-kv --kv-load contended", "lin-kv --kv-load unique", "g-set", "queue", "kafka", "txn-list-append", "txn-rw-register")


class Store:
    def __init__(self, loses_at: float | None) -> None:
        self.loses_at = loses_at
        self.values: dict[Any, Any] = {}
        self.lists: dict[Any, list[Any]] = defaultdict(list)
        self.offset = 0

    def keeps_write(self) -> bool:
        if self.loses_at is None or time.monotonic() < self.loses_at:
            return True
        self.loses_at = None
        return False

    def put(self, key: Any, value: Any) -> Body:
        if self.keeps_write():
            self.values[key] = value
        return {}

    def append(self, key: Any, value: Any) -> Body:
        if self.keeps_write():
            self.lists[key].append(value)
        return {}

    def micro_operation(self, f: str, key: Any, value: Any) -> list[Any]:
        if f == "r":
            return [f, key, self.values.get(key, list(self.lists[key]) or None)]
        (self.put if f == "w" else self.append)(key, value)
        return [f, key, value]

    def register(self, request: Body) -> Body:
        key = request["key"]
        if request["type"] == "write":
            return self.put(key, request["value"])
        if key not in self.values:
            return {"type": "error", "code": 20}
        if request["type"] == "read":
            return {"value": self.values[key]}
        return self.put(key, request["to"]) if self.values[key] == request["from"] else {"type": "error", "code": 22}

    def respond(self, request: Body) -> Body:
        kind, elements = request["type"], self.lists[None]
        if kind == "send":
            self.offset += 1
            return {**self.append(request["key"], [self.offset, request["msg"]]), "offset": self.offset}
        if kind == "poll":
            return {"msgs": {key: [pair for pair in self.lists[key] if pair[0] >= start] for key, start in request["offsets"].items()}}
        if kind == "list_committed_offsets":
            return {"offsets": {}}
        if kind == "txn":
            return {"txn": [self.micro_operation(*each) for each in request["txn"]]}
        if kind in ("add", "enqueue"):
            return self.append(None, request["element"])
        if kind == "dequeue":
            return {"element": elements.pop(0) if elements else None}
        if "key" in request:
            return self.register(request)
        return {"value": elements} if kind == "read" else {}


def serve(loses: bool) -> None:
    store = Store(time.monotonic() + random.uniform(1, 9) if loses else None)
    for message in map(json.loads, sys.stdin):
        request = message["body"]
        body = {"type": f"{request['type']}_ok", **store.respond(request), "in_reply_to": request["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)


def invalid_seeds(gyre: str, load: str, role: str) -> int:
    with tempfile.TemporaryDirectory() as scratch:
        options = f"-w {load} --node-count 1 --concurrency 4 --rate 30 --time-limit 10 --seeds 1-{SEEDS} --jobs 1 --out out"
        subprocess.run([gyre, "sweep", *options.split(), "--bin", Path(__file__).resolve(), "--", role], cwd=scratch,
                       capture_output=True, check=False)
        verdicts = [json.loads(line)["valid"] for line in Path(scratch, "out").read_text().splitlines()]
    if len(verdicts) != SEEDS or "unknown" in verdicts:
        sys.exit(f"{load}: some seeds have no verdict")
    return verdicts.count(False)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    if sys.argv[1] in ("lossy", "correct"):
        return serve(sys.argv[1] == "lossy")
    gyre = str(Path(sys.argv[1]).resolve())
    for load in LOADS:
        print(f"{load:27} {invalid_seeds(gyre, load, 'lossy'):3} of {SEEDS} invalid; "
              f"control: {invalid_seeds(gyre, load, 'correct')}", flush=True)


if __name__ == "__main__":
    main()
