#!/usr/bin/env python3
"""The five safety properties of the Raft paper's figure 3, as the leaders' messages show them."""
from __future__ import annotations

from typing import Any

import gyre

BATCH = 99  # A message with fewer entries shows the end of the leader's log.


class Safety(gyre.Workload):
    event_kinds = ["send"]
    required_labels = ["a new leader inherits committed entries"]

    def check_events(self, events: list[gyre.Event]) -> None:
        leaders: dict[int, gyre.Event] = {}
        self.logs: dict[int, dict[int, tuple[int, gyre.Event]]] = {}  # by term and index: the entry's term
        self.entries: dict[tuple[int, int], tuple[Any, gyre.Event]] = {}  # by index and the entry's term
        self.committed: dict[int, tuple[int, gyre.Event]] = {}  # by index: the entry's term
        for event in events:
            if event["body"]["type"] == "append":
                first = leaders.setdefault(event["body"]["term"], event)
                if first["from"] != event["from"]:
                    raise gyre.Violation("Election Safety: a term has two leaders", first, event)
                self.check_entries(event)
                self.check_committed(event)

    def check_entries(self, event: gyre.Event) -> None:
        body = event["body"]
        log = self.logs.setdefault(body["term"], {})
        for index, entry in enumerate(body["entries"], body["before"] + 1):
            term, first = log.setdefault(index, (entry["term"], event))
            if term != entry["term"]:
                raise gyre.Violation(f"Leader Append-Only: the leader replaced entry {index}", first, event)
            known, first = self.entries.setdefault((index, term), (entry, event))
            if known != entry:
                raise gyre.Violation(f"Log Matching: entry {index} has two contents in one term", first, event)

    def check_committed(self, event: gyre.Event) -> None:
        body, committed = event["body"], self.committed
        end = body["before"] + len(body["entries"])
        if len(body["entries"]) < BATCH and end + 1 in committed and committed[end + 1][1]["body"]["term"] < body["term"]:
            raise gyre.Violation("Leader Completeness: a new leader lacks a committed entry", committed[end + 1][1], event)
        if committed and committed[min(committed)][1]["body"]["term"] < body["term"]:
            gyre.label("a new leader inherits committed entries")
        log = self.logs[body["term"]]
        for index in range(max(1, body["committed"] - BATCH), body["committed"] + 1):
            if index in log and committed.setdefault(index, (log[index][0], event))[0] != log[index][0]:
                raise gyre.Violation(f"State Machine Safety: entry {index} is committed twice", committed[index][1], event)


gyre.main(Safety)
