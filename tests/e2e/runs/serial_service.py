#!/usr/bin/env python3
"""A generated service and its workload. usage: serial_service.py node|workload NUMBER [FLAW]

NUMBER decides the operations, their amounts, the ids, times and durations in their results, and whether the service has
a login, a cache, a rate limit or a worker. The state of a key is one value in lin-kv. An operation is a compare-and-set,
which either retries or refuses after a conflict.
"""

import hashlib
import json
import random
import sys
import time
import uuid
from collections import Counter
from typing import Any

role, number, flaw = (*sys.argv[1:], "")[:3]
design = random.Random(int(number))
KINDS = {f"op{i}": design.choice(["add", "append", "bill", "claim", "redeem", "toggle"]) for i in range(design.randint(1, 3))}
SPLIT, REFUSES = design.choice(sorted(KINDS)), design.random() < 0.5
HAS_LOGIN, HAS_CACHE, HAS_LIMIT, HAS_WORKER = (design.random() < 0.3 for _ in range(4))
# A workload must change some observation. The worker ships an order at its next tick, and `cancel` must come before.
KINDS.update({"fill": "add"} if set(KINDS.values()) == {"redeem"} else {})
KINDS.update({"order": "order", "cancel": "cancel"} if HAS_WORKER else {})
KINDS.update({"login": "login"} if HAS_LOGIN else {})
SUM, START = design.choice([("sum", 0), ("sum", 2_000_000_000), ("ttl", 10), ("time", 1_893_456_000_000)])
TICK, LIMIT = design.choice([3, 5, 30]), design.choice([12, 40])
serials = iter(range(int(time.time() * 100) % 10**7, 10**8))  # a restart must not repeat an id
new_id: Any = design.choice([lambda: next(serials), lambda: str(uuid.uuid4()), lambda: f"row {random.getrandbits(64):x} is new",
                             lambda: f"R-{next(serials):08}"])
now: Any = design.choice([time.time, lambda: int(time.time()), lambda: time.strftime("%Y-%m-%d %H:%M"), lambda: int(time.time() * 1000),
                          lambda: time.strftime("%a, %d %b %Y %H:%M:%S GMT"), lambda: hashlib.sha1(b"%.3f" % time.time()).hexdigest()])
listing: Any = design.choice([lambda rows: random.sample(rows, len(rows)), lambda rows: {str(row["ref"]): row["seen"] for row in rows}])
age: Any = design.choice([lambda seconds: 0, lambda seconds: 3600 - int(seconds), lambda seconds: f"{seconds // 60:.0f} minutes ago"])
# The amounts resemble the durations of requests, in some unit.
STEP, WORK = design.choice([1, 3, 10, 20, 15_000, 0.01, 0.25]), design.choice([0, 0, 0.03, 0.6])
duration: Any = design.choice([lambda seconds: None, round, lambda seconds: int(seconds * 1000), lambda seconds: round(seconds * 1e6),
                               float, lambda seconds: round(seconds, 2), lambda seconds: f"done in {seconds * 1000:.1f}ms"])
expiry: Any = design.choice([lambda start: None, lambda start: int(start) + 3600, lambda start: round(start + 60 - time.time(), 3)])
KEEPS_DURATION = design.random() < 0.3
requests: Any = Counter()
cache: Any = {}
last_invoice = int(time.time() * 100) % 10**7


def apply(kind: str, state: Any) -> Any:
    """Returns the result, or None for a refusal."""
    hidden = state["hidden"]
    if (HAS_LOGIN and kind != "login" and "login" not in hidden) or kind in hidden.keys() & {"claim", "order", "redeem"}:
        return None
    if kind == "cancel" and state["order"] != "open":
        return None
    ref = new_id()
    state.update({"add": {SUM: state[SUM] + STEP}, "append": {"rows": [*state["rows"], {"ref": ref, "seen": now()}]},
                  "bill": {"bills": state["bills"] + 1}, "cancel": {"order": "cancelled"}, "claim": {"owner": ref},
                  "order": {"order": "open"}, "toggle": {"on": not state["on"]}}.get(kind, {}))
    state["hidden"] = {kind: time.time(), **hidden}
    return {"ref": ref, "seen": now()}


def look(key: str, state: Any) -> Any:
    shown = {**state, "hidden": None, "rows": listing(state["rows"])}
    if not HAS_CACHE or cache.get(key, (0,))[0] < time.time():
        cache[key] = time.time() + 30, shown
    since = time.time() - min(state["hidden"].values(), default=time.time())
    return {**cache[key][1], "request": random.getrandbits(40), "age": age(since) if state["owner"] else None}


def handle(request: Any) -> Any:
    """Yields requests to lin-kv, and returns the response."""
    global last_invoice
    f, key, start = request["type"], "all" if flaw == "shared" else request["key"], time.time()
    requests[time.time() // 60] += 1
    if HAS_LIMIT and requests[time.time() // 60] > LIMIT:
        return {"type": "error", "code": 11, "text": f"too many requests, try again in {60 - time.time() % 60:.0f}s"}
    is_split = flaw == "split" and f == SPLIT
    invoice = last_invoice + 1
    while True:
        old = (yield {"type": "read", "key": key}).get("value")
        state = dict(old or {SUM: START, "rows": [], "owner": None, "on": False, "bills": 0, "order": None, "hidden": {}})
        if state["order"] == "open" and state["hidden"]["order"] // TICK < time.time() // TICK:
            state["order"] = "shipped"
        if f == "look":
            if flaw in ("blind", "times"):
                return {"status": "ok", "seen": max(state["hidden"].values(), default=0)} if flaw == "times" else {}
            return {**look(key, state), "took": duration(time.time() - start)}
        time.sleep(WORK)
        result = apply(KINDS[f], state)
        if result is None:
            return {"type": "error", "code": 22}
        if KEEPS_DURATION:
            state["spent"] = duration(time.time() - start)
        if flaw == "random":
            state["luck"] = random.choice([200, 500])
        # The only mistake of a split `bill` is the number of its invoice.
        is_blind = is_split and KINDS[f] != "bill"
        write: Any = {"type": "write", "value": state} if is_blind else {"type": "cas", "from": old, "to": state, "create_if_not_exists": True}
        if (yield {**write, "key": key})["type"] != "error":
            if flaw == "halves":
                yield {"type": "write", "key": key, "value": {**state, SUM: state[SUM] + 1}}
            if KINDS[f] == "bill":
                last_invoice = invoice if is_split else last_invoice + 1
                result["invoice"] = f"INV-{last_invoice:08}"
            return {**result, "took": duration(time.time() - start), "expires": expiry(start)}
        if (REFUSES and not is_split) or flaw == "error":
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
