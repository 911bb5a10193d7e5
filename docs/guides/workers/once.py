#!/usr/bin/python3
import gyre


class Once(gyre.Workload):
    event_kinds = ["request"]
    event_services = ["payments"]
    required_labels = ["an order is charged"]

    def check_events(self, events: list[gyre.Event]) -> None:
        charges: dict[str, gyre.Event] = {}
        for event in events:
            if event["request"].startswith("POST /charges/") and event["received"] is not None:
                gyre.label("an order is charged")
                first = charges.setdefault(event["request"], event)
                if first is not event:
                    raise gyre.Violation("an order is charged twice", first, event)


gyre.main(Once)
