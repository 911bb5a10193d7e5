#!/usr/bin/env python3
import random
import sys
import time

from node import RPCError
from step1_map import Map, run


class Leader(Map):
    """A majority elects a leader, which answers all requests."""

    def __init__(self, node):
        super().__init__(node)
        self.term = 0
        self.role = "follower"
        self.leader = None
        self.voted_for = None
        self.votes = set()
        self.postpone_election()
        node.on("request_vote")(self.on_request_vote)
        node.on("append")(self.on_append)
        node.every(0.025)(self.tick)

    def postpone_election(self):
        self.election_at = time.monotonic() + random.uniform(0.2, 0.4)

    def tick(self):
        if self.role == "leader":
            self.postpone_election()
            for peer in self.node.peers:
                self.update(peer)
        elif time.monotonic() > self.election_at:
            self.campaign()

    def see(self, term):
        """Whoever hears of a later term follows in it."""
        if term > self.term:
            self.term, self.role, self.leader, self.voted_for = term, "follower", None, None

    def ask(self, peer, body, then):
        """Sends a request, and calls then(peer, reply) if the answer comes while the term and the role are the same."""
        now = self.term, self.role

        def answered(reply):
            self.see(reply["term"])
            if (self.term, self.role) == now:
                then(peer, reply)

        self.node.call(peer, {**body, "term": self.term}, answered)

    def campaign(self):
        self.term, self.role, self.leader = self.term + 1, "candidate", None
        self.voted_for = self.node.node_id
        self.votes = {self.node.node_id}
        self.postpone_election()
        for peer in self.node.peers:
            self.ask(peer, {"type": "request_vote"}, self.on_vote)

    def on_request_vote(self, request):
        self.see(request["body"]["term"])
        granted = request["body"]["term"] == self.term and self.voted_for in (None, request["src"])
        if granted:
            self.voted_for = request["src"]
            self.postpone_election()
        return {"type": "vote", "term": self.term, "granted": granted}

    def on_vote(self, peer, reply):
        if reply["granted"]:
            self.votes.add(peer)
        if len(self.votes) > len(self.node.peers) / 2:
            print(f"{self.node.node_id} leads in term {self.term}", file=sys.stderr)
            self.lead()

    def lead(self):
        self.role = "leader"
        self.tick()

    def update(self, peer):
        """Shows a follower that there is a leader."""
        self.ask(peer, {"type": "append"}, lambda peer, reply: None)

    def on_append(self, request):
        self.see(request["body"]["term"])
        if request["body"]["term"] == self.term:
            self.role, self.leader = "follower", request["src"]
            self.postpone_election()
        return {"type": "append_ok", "term": self.term}

    def on_request(self, request):
        if self.role == "leader":
            return self.serve(request)
        if self.leader is None:
            raise RPCError(11, "there is no leader")
        self.node.call(self.leader, request["body"], lambda reply: self.node.reply(request, reply))
        return None

    def serve(self, request):
        return self.apply(request["body"])


if __name__ == "__main__":
    run(Leader)
