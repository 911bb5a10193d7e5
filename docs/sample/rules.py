#!/usr/bin/env python3
import gyre


class Retries(gyre.Workload):
    required_labels = ["a value is sent"]  # a sweep passes only if a seed has it

    def check_events(self, events: list[gyre.Event]) -> None:
        copies: dict[object, list[gyre.Event]] = {}
        for event in events:
            if event["kind"] in ("receive", "drop") and event["body"]["type"] == "broadcast":
                gyre.label("a value is sent")
                copies.setdefault((event["from"], event["to"], event["body"]["message"]), []).append(event)
        for tries in copies.values():
            if all(each["kind"] == "drop" for each in tries) and events[-1]["time"] > tries[-1]["time"] + 2:
                raise gyre.Violation("a node stopped resending a lost value", tries[-1])


gyre.main(Retries)
