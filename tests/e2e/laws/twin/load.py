"""The workload programs and properties, one for each kind of run."""

from __future__ import annotations

import re

import gyre
from twin import TYPE_CHECKING, Json, read_plan
from twin.apps import fields_of

if TYPE_CHECKING:
    from typing import Any

PLAN = read_plan()
HABITS = PLAN["habits"]


def ask(node: str, body: Json) -> Json:
    from twin import wire

    try:
        reply = wire.ask(node, body, "uses-tls" in HABITS, None if "waits-forever" in HABITS else 2)
    except wire.NotSent as cause:
        raise gyre.Unavailable(str(cause)) from cause
    if reply.pop("type") == "error":
        status = reply["status"]
        raise (gyre.Unavailable if status == 503 else gyre.Fail if status < 500 else RuntimeError)(f"HTTP {status}")
    return reply


class Http(gyre.Workload):
    nodes = PLAN["nodes"]
    keep_clients = "keeps-clients" in HABITS

    def setup(self, node: str) -> None:
        from twin import wire

        wire.connect(node, False, 2).close()

    def invoke(self, node: str, op: gyre.Op) -> Any:
        body = {"type": op["f"], **op, **({"limit": 8} if "pages" in HABITS else {})}
        reply = ask(node, body)
        while "cursor" in reply:
            page = ask(node, {**body, "cursor": reply["cursor"]})
            reply = {**page, "value": reply["value"] + page["value"]}
        return reply


class BuiltInChecker(Http):
    checker = PLAN["app"]

    def invoke(self, node: str, op: gyre.Op) -> Any:
        reply = super().invoke(node, {"f": op["f"], **fields_of(PLAN["app"], op["f"], op.get("value"))})
        if PLAN["app"] == "lin-kv":
            return [op["value"][0], reply["value"]] if op["f"] == "read" else None
        return next((reply[name] for name in ("id", "txn", "value") if name in reply), None)


def rare_operation(draw: gyre.Draw) -> gyre.Op | None:
    """The system accepts only coupon 0."""
    if "has-a-rare-operation" in HABITS and draw.integer(0, 9) == 9:
        return {"f": "redeem", "key": 0, "coupon": draw.integer(0, 5)}
    return None


class Model(gyre.Workload):
    def generate(self, draw: gyre.Draw) -> gyre.Op:
        f, key = draw.weighted([(3, "read"), (2, "write"), (1, "cas")]), draw.integer(0, 1)
        arguments: Json = {"read": {}, "write": {"value": draw.integer(0, 2)},
                           "cas": {"from": draw.integer(0, 2), "to": 3}}
        return rare_operation(draw) or {"f": f, "key": key, **arguments[f]}

    def step(self, state: Any, op: gyre.Op) -> tuple[Any, Any]:
        if op["f"] == "read":
            return state, {**op.get("result", {}), "value": state}
        if op["f"] == "cas" and state != op["from"]:
            return state, "refused"
        return op.get("value", op.get("to", state)), gyre.ANY


class Check(gyre.Workload):
    final = [{"f": "read"}]

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return rare_operation(draw) or draw.weighted([(2, {"f": "add", "element": draw.index}), (1, {"f": "read"})])

    def check(self, history: list[gyre.Op]) -> None:
        added = {op["element"] for op in history if op["f"] == "add" and op["outcome"] != "fail"}
        for op in history:
            if op["f"] == "read" and op["outcome"] == "ok" and not added.issuperset(op["result"]["value"]):
                raise gyre.Violation("a read has an element that was not added", op)

    def check_final(self, history: list[gyre.Op], final: gyre.Op) -> None:
        for op in history[:final["index"]]:
            if op["f"] == "add" and op["outcome"] == "ok" and op["element"] not in final["result"]["value"]:
                raise gyre.Violation("an element is lost", op)


class Serial(Http):
    checker = "serial"
    checker_options = {"observe": ["read"]}

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        return {"f": "add", "delta": PLAN["amount"]}


class Charges(Check, Http):
    event_kinds = ["request"]

    def check_events(self, events: list[gyre.Event]) -> None:
        first: dict[str, gyre.Event] = {}
        for event in events:
            order = re.search(r'"order": (\d+)}', event.get("request_body") or "")
            if order and first.setdefault(order[1], event) is not event:
                raise gyre.Violation("an order is charged twice", first[order[1]], event)


class Logs(gyre.Workload):
    event_kinds = ["log"]

    def check_events(self, events: list[gyre.Event]) -> None:
        for event in events:
            if "password=" in event["text"]:
                raise gyre.Violation("a log has a password", event)


class HttpModel(Model, Http):
    pass


class HttpCheck(Check, Http):
    pass


def main() -> None:
    gyre.main({"log-property": Logs, "node-model": Model, "node-check": Check, "model": HttpModel, "check": HttpCheck,
               "compose": HttpCheck, "checker": BuiltInChecker, "serial": Serial, "events": Charges}[PLAN["kind"]])
