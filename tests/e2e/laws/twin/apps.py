"""The correct state machines. Requests and replies have the fields of Maelstrom's protocol, also over HTTP."""

from __future__ import annotations

from twin import TYPE_CHECKING, Json

if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# Maelstrom's error code for each HTTP status.
CODES = {404: 20, 409: 30, 412: 22, 421: 11, 429: 11, 500: 13, 503: 11, 504: 0}


def error(status: int, text: str) -> Json:
    return {"type": "error", "code": CODES[status], "status": status, "text": text}


def echo(_: Json, op: Json) -> Json:
    return {"echo": op["echo"]}


def ids(_: Json, op: Json) -> Json:
    return {"id": op["stamp"]}


def elements(state: Json, op: Json) -> Json:
    """Keeps the time at which each element becomes visible. A page is a range of the elements in order of arrival."""
    if op["type"] != "read":
        state.setdefault(str(op.get("element", op.get("message"))), op["now"] + op.get("delay", 0))
        return {}
    start = op.get("cursor", 0)
    end = start + op.get("limit", len(state))
    visible = [int(element) for element, since in list(state.items())[start:end] if since <= op["now"]]
    return {"value": visible, **({"cursor": end} if end < len(state) else {})}


def broadcast(state: Json, op: Json) -> Json:
    return {"messages": value for value in elements(state, op).values()}


def counter(state: Json, op: Json) -> Json:
    state["sum"] = state.get("sum", 0) + op.get("delta", 0)
    return {"value": state["sum"]} if op["type"] == "read" else {}


def registers(state: Json, op: Json) -> Json:
    key = str(op["key"])
    if op["type"] == "read":
        return {"value": state.get(key)}
    if op["type"] == "cas" and state.get(key) != op["from"]:
        return error(412, "the value differs") if key in state else error(404, "no such key")
    state[key] = op["to" if op["type"] == "cas" else "value"]
    return {}


def lists(state: Json, op: Json) -> Json:
    done = []
    for f, key, value in op["txn"]:
        if f == "append":
            state[str(key)] = [*state.get(str(key), []), value]
        done.append([f, key, value if f == "append" else state.get(str(key))])
    return {"txn": done}


def queue(state: Json, op: Json) -> Json:
    waiting = state.setdefault("waiting", [])
    if op["type"] == "dequeue":
        return {"element": waiting.pop(0) if waiting else None}
    waiting.append(op["element"])
    return {}


def wallets(state: Json, op: Json) -> Json:
    if op["type"] == "read":
        return {"value": state.get(op["key"], 0)}
    state[op["key"]] = op.get("old", state.get(op["key"], 0)) + op["delta"]
    return {}


class App:
    def __init__(self, apply: Callable[[Json, Json], Json], read: str, *writes: str, commutes: bool = False) -> None:
        self.apply = apply
        self.read = read  # the operation whose reply has data
        self.writes = writes
        self.commutes = commutes  # whether replicas may apply the writes in any order


# By the name of the built-in workload, except for `wallets`.
APPS = {
    "broadcast": App(broadcast, "read", "broadcast", commutes=True),
    "echo": App(echo, "echo", commutes=True),
    "g-counter": App(counter, "read", "add", commutes=True),
    "g-set": App(elements, "read", "add", commutes=True),
    "lin-kv": App(registers, "read", "write", "cas"),
    "pn-counter": App(counter, "read", "add", commutes=True),
    "queue": App(queue, "dequeue", "enqueue"),
    "txn-list-append": App(lists, "txn", "txn"),
    "unique-ids": App(ids, "generate", commutes=True),
    "wallets": App(wallets, "read", "add"),
}


def fields_of(app: str, f: str, value: Any) -> Json:
    """Converts the value of a built-in workload's operation to the fields of its request or reply."""
    if app == "lin-kv":
        key, rest = value
        return {"key": key, "from": rest[0], "to": rest[1]} if f == "cas" else {"key": key, "value": rest}
    names = {"add": "delta" if app.endswith("counter") else "element", "broadcast": "element", "dequeue": "element",
             "enqueue": "element", "generate": "id", "read": "value"}
    return {names.get(f, f): value}
