"""Decides whether a defect reached a client, from the marks in the nodes' logs and from the clients' operations.

No verdict or finding of gyre is used. Each rule accepts only evidence that no correct system could produce, so the
truth errs only towards `defect hidden`. The driver also applies the rules to each correct system, to test the rules.
"""

from __future__ import annotations

import json
import math
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from twin import REDELIVERY_S, Json
from twin.apps import fields_of
from twin.defects import DEFECTS
from twin.plans import Plan, meets


@dataclass
class Op:
    f: str
    request: Json
    start: float
    is_final: bool
    reply: Json
    outcome: str = "info"
    end: float = math.inf  # stays infinite unless the operation succeeded


def read_operations(plan: Plan, run: Path) -> list[Op]:
    ops: list[Op] = []
    open_ops: dict[int, Op] = {}
    for entry in map(json.loads, (run / "history.jsonl").read_text().splitlines()):
        if entry.get("process", "nemesis") == "nemesis" or entry["f"].startswith("serial/"):
            continue
        value = entry.get("value")
        if meets(plan, ["generates|serial"]):
            fields = {**(value or {}), **((value or {}).get("result") or {})}
        else:
            fields = fields_of(plan.app, entry["f"], value)
        if entry["type"] == "invoke":
            is_final = bool(entry.get("final") and not entry.get("recovery"))
            open_ops[entry["process"]] = Op(entry["f"], fields, entry["time"] / 1e9, is_final, {})
            ops.append(open_ops[entry["process"]])
            continue
        op = open_ops.pop(entry["process"])
        op.outcome = entry["type"]
        if op.outcome == "ok":
            op.reply, op.end = fields, entry["time"] / 1e9
    return [op for op in ops if op.outcome != "fail"]


def succeeded(ops: list[Op], *names: str) -> list[Op]:
    return [op for op in ops if op.f in names and op.outcome == "ok"]


def has_wrong_echo(_: Plan, ops: list[Op]) -> bool:
    return any(op.reply["echo"]["echo"] != op.request["echo"] for op in succeeded(ops, "echo"))


def has_repeated_id(_: Plan, ops: list[Op]) -> bool:
    found = [op.reply["id"] for op in succeeded(ops, "generate")]
    return len(set(found)) < len(found)


def has_wrong_set(plan: Plan, ops: list[Op]) -> bool:
    adds = {op.request["element"]: op for op in ops if op.f in ("add", "broadcast")}
    lag_s = REDELIVERY_S * ("redelivers" in plan.habits)
    for read in succeeded(ops, "read"):
        due = {element for element, add in adds.items() if read.is_final and add.end + lag_s < read.start}
        if not due <= set(read.reply["value"]) <= set(adds):
            return True
    return False


def has_wrong_sum(plan: Plan, ops: list[Op]) -> bool:
    """A counter may lag until its final reads. A wallet may not."""
    for read in succeeded(ops, "read"):
        adds = [op for op in ops if op.f == "add" and op.request.get("key") == read.request.get("key")]
        low = high = 0
        for add in (add for add in adds if add.start <= read.end):
            is_due = add.end < read.start and (read.is_final or plan.app == "wallets")
            low += add.request["delta"] if is_due else min(add.request["delta"], 0)
            high += add.request["delta"] if is_due else max(add.request["delta"], 0)
        if not low <= read.reply["value"] <= high:
            return True
    return False


def has_wrong_register(_: Plan, ops: list[Op]) -> bool:
    """Finds a read for which each write of its value had not begun, or had certainly been overwritten."""
    for read in succeeded(ops, "read"):
        writes = [op for op in ops if op.f in ("write", "cas") and op.request["key"] == read.request["key"]]
        ends = [op.end for op in writes if op.request.get("to", op.request.get("value")) == read.reply["value"]
                and op.start <= read.end] + [-math.inf] * (read.reply["value"] is None)
        if all(any(end < op.start and op.end < read.start for op in writes) for end in ends):
            return True
    return False


def has_wrong_list(_: Plan, ops: list[Op]) -> bool:
    appends = [(key, value, op) for op in ops for f, key, value in op.request["txn"] if f == "append"]
    for txn in succeeded(ops, "txn"):
        for key, found in ((key, value or []) for f, key, value in txn.reply["txn"] if f == "r"):
            ends = {value: op.end for other, value, op in appends if other == key}
            due = {value for value, end in ends.items() if end < txn.start}
            if len(set(found)) < len(found) or not due <= set(found) <= set(ends):
                return True
    return False


def has_wrong_queue(_: Plan, ops: list[Op]) -> bool:
    """Finds an element that was invented, repeated, or skipped although each dequeue has a known result."""
    enqueues = {op.request["element"]: op for op in ops if op.f == "enqueue"}
    taken = [op.reply["element"] for op in succeeded(ops, "dequeue") if op.reply["element"] is not None]
    if len(set(taken)) < len(taken) or not set(taken) <= set(enqueues):
        return True
    if any(op.f == "dequeue" and op.outcome == "info" for op in ops):
        return False
    last_start = max((enqueues[element].start for element in taken), default=-math.inf)
    return any(element not in taken and op.end < last_start for element, op in enqueues.items())


RULES: dict[str, Callable[[Plan, list[Op]], bool]] = {
    "broadcast": has_wrong_set, "echo": has_wrong_echo, "g-counter": has_wrong_sum, "g-set": has_wrong_set,
    "lin-kv": has_wrong_register, "pn-counter": has_wrong_sum, "queue": has_wrong_queue,
    "txn-list-append": has_wrong_list, "unique-ids": has_repeated_id, "wallets": has_wrong_sum,
}


def has_wrong_data(plan: Plan, run: Path) -> bool:
    """A test command has no history, and marks wrong data itself."""
    return not meets(plan, ["test"]) and RULES[plan.app](plan, read_operations(plan, run))


def has_showed(plan: Plan, run: Path) -> bool:
    logs = [[line[6:] for line in path.read_text(errors="replace").splitlines() if line.startswith("twin: ")]
            for path in (run / "node-logs").glob("*.log")]
    truth = DEFECTS[plan.defect].truth if plan.defect else "data"
    if truth == "liveness":
        # A restart writes `started` after `struck`.
        return any("struck" in (marks[-1:] if plan.course == "curable" else marks) for marks in logs)
    return any("forbidden" in marks for marks in logs) or (truth == "data" and has_wrong_data(plan, run))
