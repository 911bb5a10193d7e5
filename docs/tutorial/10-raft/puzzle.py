#!/usr/bin/env python3
"""Has three mistakes, one at a time. Find out what they do before you read them."""
import sys

from step1_map import run
from step5_votes import Raft


class First(Raft):
    def on_request_vote(self, request):
        self.voted_for = None
        return super().on_request_vote(request)


class Second(Raft):
    def on_updated(self, peer, reply):
        super().on_updated(peer, reply)
        self.commit(max(self.stored.values()))


class Third(Raft):
    def commit(self, last):
        for entry in range(self.committed + 1, last + 1):
            reply = self.apply(self.log[entry]["operation"])
            if entry in self.waiting:
                self.node.reply(self.waiting.pop(entry), reply)
        self.committed = max(self.committed, last)


run([First, Second, Third][int(sys.argv[1]) - 1])
