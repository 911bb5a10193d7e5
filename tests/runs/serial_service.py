#!/usr/bin/env python3
"""A generated service and its workload. usage: serial_service.py node|workload NUMBER [FLAW]

NUMBER decides the operations, and the ids and times in their results. The state of a key is one value in lin-kv.
An operation is a compare-and-set, which either retries or refuses after a conflict.
"""

import json
import random
import sys
import time
import uuid
from typing import Any

role, number, flaw = (*sys.argv[1:], "")[:3]
design = random.Random(int(number))
KINDS = {f"op{i}": design.choice(["add", "append", "claim", "toggle"]) for i in range(design.randint(1, 3))}
SPLIT, REFUSES = design.choice(sorted(KINDS)), design.random() < 0.5
serials = iter(range(1, 10**6))
new_id: Any = design.choice([lambda: next(serials), lambda: str(uuid.uuid4()), lambda: f"row {random.getrandbits(64):x} is new"])
now: Any = design.choice([time.time, lambda: int(time.time()), lambda: time.strftime("%Y-%m-%d %H:%M")])
listing: Any = design.choice([lambda rows: random.sample(rows, len(rows)), lambda rows: {str(row["ref"]): row["seen"] for row in rows}])


def apply(kind: str, state: Any) -> Any:
    """Returns the result, or None for a refusal."""
    if kind == "claim" and state["owner"] is not None:
        return None
    ref = new_id()
    state.update({"add": {"sum": state["sum"] + 3}, "append": {"rows": [*state["rows"], {"ref": ref, "seen": now()}]},
                  "claim": {"owner": ref}, "toggle": {"on": not state["on"]}}[kind])
    return {"ref": ref, "seen": now()}


def handle(request: Any) -> Any:
    """Yields requests to lin-kv, and returns the response."""
    f, key = request["type"], "all" if flaw == "shared" else request["key"]
    while True:
        old = (yield {"type": "read", "key": key}).get("value")
        state = dict(old or {"sum": 0, "rows": [], "owner": None, "on": False})
        if f == "look":
            return {} if flaw == "blind" else {**state, "rows": listing(state["rows"]), "request": random.getrandbits(40)}
        result = apply(KINDS[f], state)
        if result is None:
            return {"type": "error", "code": 22}
        if flaw == "random":
            state["luck"] = random.choice([200, 500])
        is_split = flaw == "split" and f == SPLIT
        write: Any = {"type": "write", "value": state} if is_split else {"type": "cas", "from": old, "to": state, "create_if_not_exists": True}
        if (yield {**write, "key": key})["type"] != "error":
            if flaw == "halves":
                yield {"type": "write", "key": key, "value": {**state, "sum": state["sum"] + 1}}
            return result
        if REFUSES or flaw == "error":
            return {"type": "error", "code": 13 if flaw == "error" else 30}


def serve() -> None:
    waiting: Any = {}
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if body["type"] == "init":
            dest, out = message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]}
        elif "in_reply_to" in body and body["in_reply_to"] not in waiting:
            continue
        else:
            first, steps = waiting.pop(body["in_reply_to"]) if "in_reply_to" in body else (message, handle(body))
            try:
                dest, out = "lin-kv", {**steps.send(None if first is message else body), "msg_id": random.getrandbits(40)}
                waiting[out["msg_id"]] = first, steps
            except StopIteration as end:
                dest, out = first["src"], {"type": "ok", **end.value, "in_reply_to": first["body"]["msg_id"]}
        print(json.dumps({"src": message["dest"], "dest": dest, "body": out}), flush=True)


if role == "node":
    serve()
else:
    import gyre

    class Generated(gyre.Workload):
        checker, checker_options = "serial", {"observe": "look", **json.loads(flaw or "{}")}

        def generate(self, draw: gyre.Draw) -> Any:
            return {"f": draw.choice(sorted(KINDS))}

    gyre.main(Generated)
