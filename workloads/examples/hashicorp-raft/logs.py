#!/usr/bin/env python3
"""Properties of hashicorp/raft's log lines: gyre sweep default --properties ./logs.py

They find a small defect of version 1.5.0. appendEntries does not find a previous entry that exists only in the follower's
snapshot. After a lost response, the follower therefore rejects the retry, and the leader sends the snapshot again.
"""

from __future__ import annotations

import re

import gyre


class Logs(gyre.Workload):
    event_kinds = ["log", "start"]
    required_labels = ["a follower installs a snapshot"]

    def check_events(self, events: list[gyre.Event]) -> None:
        winners: dict[str, gyre.Event] = {}  # by term
        created: dict[str, str] = {}  # by node: the term and the index of its newest snapshot
        installed: dict[str, tuple[str, gyre.Event]] = {}  # by node, since its start
        for event in events:
            node, text = event["node"], event.get("text", "")
            if event["kind"] == "start":
                installed.pop(node, None)
            elif won := re.search(r"election won: term=(\d+)", text):
                if (first := winners.setdefault(won[1], event))["node"] != node:
                    raise gyre.Violation("a term has two leaders", first, event)
            elif snapshot := re.search(r"creating new snapshot: .*/(\d+-(\d+))-", text):
                created[node] = snapshot[2]
            elif "Installed remote snapshot" in text:
                gyre.label("a follower installs a snapshot")
                installed[node] = created[node], event
            elif stale := re.search(r"failed to get previous log: previous-index=(\d+)", text):
                if node in installed and stale[1] == installed[node][0]:
                    raise gyre.Violation("a follower rejects the entry after the snapshot that it has installed", installed[node][1], event)


gyre.main(Logs)
