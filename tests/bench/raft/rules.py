#!/usr/bin/python3 -S
"""The rules of the Raft paper's figure 2, over the messages of three nodes of tests/programs/nodes/cpp/durable-raft.cc."""

from __future__ import annotations

import gyre

BATCH = 64  # A message with fewer entries shows the end of the leader's log.


class Rules(gyre.Workload):
    event_kinds = ["send"]
    required_labels = ["a new leader inherits committed entries"]

    def check_events(self, events: list[gyre.Event]) -> None:
        newest: dict[str, gyre.Event] = {}  # by node
        self.votes: dict[tuple[str, int], gyre.Event] = {}  # by voter and term
        self.elected: set[tuple[str, int]] = set()  # the candidates with another node's vote, and their terms
        self.campaigns: dict[tuple[str, int], gyre.Event] = {}  # by candidate and term
        self.leaders: dict[int, gyre.Event] = {}  # by term
        self.logs: dict[int, dict[int, int]] = {}  # by the leader's term and index: the entry's term
        self.stored: dict[str, tuple[tuple[int, int], gyre.Event]] = {}  # by node: its last entry of a leader's own term
        self.safe = 0  # the last index that a majority has stored in the entry's own term
        self.safe_event = events[0] if events else {}
        checks = {"request_vote": self.check_vote, "vote": self.check_vote, "append": self.check_append, "appended": self.note_answer}
        for event in events:
            body = event["body"]
            if body["type"] in checks:
                if body["term"] < newest.setdefault(event["from"], event)["body"]["term"]:
                    raise gyre.Violation("a node's term falls", newest[event["from"]], event)
                newest[event["from"]] = event
                checks[body["type"]](event)

    def check_vote(self, event: gyre.Event) -> None:
        body, voter = event["body"], event["from"]
        if body["type"] == "request_vote":
            self.campaigns[voter, body["term"]] = event
        elif not body["granted"]:
            return
        campaign = self.campaigns[voter if body["type"] == "request_vote" else event["to"], body["term"]]
        first = self.votes.setdefault((voter, body["term"]), campaign)
        if first["from"] != campaign["from"]:
            raise gyre.Violation("a node votes twice in a term", first, campaign, event)
        if voter in self.stored and (campaign["body"]["last_term"], campaign["body"]["last_index"]) < self.stored[voter][0]:
            raise gyre.Violation("a node votes for a log that lacks what it has stored", self.stored[voter][1], campaign, event)
        if voter != campaign["from"]:
            self.elected.add((campaign["from"], body["term"]))

    def check_append(self, event: gyre.Event) -> None:
        body, term = event["body"], event["body"]["term"]
        first = self.leaders.setdefault(term, event)
        if first["from"] != event["from"]:
            raise gyre.Violation("a term has two leaders", first, event)
        if (event["from"], term) not in self.elected:
            raise gyre.Violation("a leader has no majority", event)
        if body["committed"] > self.safe:
            raise gyre.Violation("a leader commits an entry that no majority has stored in its term", event)
        log = self.logs.setdefault(term, {})
        log[body["previous_index"]] = body["previous_term"]
        for index, entry in enumerate(body["entries"], body["previous_index"] + 1):
            log[index] = entry["term"]
        if self.safe and self.safe_event["body"]["term"] < term:
            gyre.label("a new leader inherits committed entries")
            if len(body["entries"]) < BATCH and body["previous_index"] + len(body["entries"]) < self.safe:
                raise gyre.Violation("a new leader lacks a committed entry", self.safe_event, event)

    def note_answer(self, event: gyre.Event) -> None:
        body = event["body"]
        if body["matches"] and self.logs[body["term"]].get(body["index"]) == body["term"]:
            if event["from"] not in self.stored or (body["term"], body["index"]) > self.stored[event["from"]][0]:
                self.stored[event["from"]] = (body["term"], body["index"]), event
            if body["index"] > self.safe:
                self.safe, self.safe_event = body["index"], event


gyre.main(Rules)
