#!/usr/bin/env python3
from step1_map import run
from step4_reads import Reads


class Raft(Reads):
    """Nobody votes for a node whose log lacks something."""

    def last(self):
        return [self.log[-1]["term"], len(self.log)]

    def ask(self, peer, body, then):
        super().ask(peer, {**body, "last": self.last()}, then)

    def on_request_vote(self, request):
        if request["body"]["last"] < self.last():
            self.see(request["body"]["term"])
            return {"type": "vote", "term": self.term, "granted": False}
        return super().on_request_vote(request)


if __name__ == "__main__":
    run(Raft)
