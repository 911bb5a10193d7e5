#!/usr/bin/python3 -S
"""A property of ticket_node.py, and the draws that workload_probe.py lacks. See README.md."""

from __future__ import annotations

import gyre


class Tickets(gyre.Workload):
    event_kinds = ["send"]
    event_services = ["n0", "n1"]
    required_labels = ["a ticket is claimed"]

    def generate(self, draw: gyre.Draw) -> gyre.Op:
        gyre.label("drawn")
        return {"flag": draw.boolean(), "f": draw.weighted([(9, "usual"), (0, "never"), (1, "rare")]),
                "digits": draw.list(1, 3, lambda: draw.integer(0, 9)), "text": draw.text(8)}

    def check_events(self, events: list[gyre.Event]) -> None:
        claims: dict[tuple[str, str, int], gyre.Event] = {}
        for event in events:
            if event["body"]["type"] == "claim":
                gyre.label("a ticket is claimed")
                first = claims.setdefault((event["from"], event["to"], event["body"]["ticket"]), event)
                if first is not event:
                    raise gyre.Violation("a ticket is claimed twice", first, event)


gyre.main(Tickets)
