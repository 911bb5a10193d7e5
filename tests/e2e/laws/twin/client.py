"""A test command for --client. It adds elements at each node, reads them, and retries after errors."""

from __future__ import annotations

import sys
import time

from twin import INVENTED, Json, mark, read_plan, wire

PATIENCE_S = 250


def insist(plan: Json, node: str, body: Json) -> Json:
    deadline, delay_s = time.time() + PATIENCE_S, 0.2
    while time.time() < deadline:
        try:
            reply = wire.ask(node, body, "uses-tls" in plan["habits"], None if "waits-forever" in plan["habits"] else 2)
        except (OSError, ValueError) as cause:
            reply = {"type": "error", "text": str(cause)}
        if reply["type"] != "error":
            return reply
        node = plan["leader"] if reply.get("status") == 421 else node
        time.sleep(delay_s)
        delay_s = min(delay_s * 2, 20)
    sys.exit(f"{node} keeps failing: {reply}")


def main() -> None:
    plan = read_plan()
    added = set()
    for _ in range(1 if plan["kind"] == "repeated-client" else plan["time_limit_s"]):
        for node in plan["nodes"]:
            element = time.time_ns() // 1000
            insist(plan, node, {"type": "add", "element": element})
            added.add(element)
            found = insist(plan, node, {"type": "read"})["value"]
            if INVENTED in found or not added.issubset(found):
                mark("forbidden")
                sys.exit(f"{node} has {found} after {sorted(added)}")
        time.sleep(1)
