#!/usr/bin/env -S python3 -S
# Python's -S skips site-packages, whose startup code would make the tutorial's run differ between machines.
from step1_map import run
from step2_leader import Leader


class Log(Leader):
    """The leader keeps a log of what changes the map, and has all others copy it. What a majority has is committed."""

    def __init__(self, node):
        super().__init__(node)
        self.log = [{"term": 0}]  # The first entry is the same everywhere, and no operation.
        self.committed = 0
        # Of the leader only.
        self.next = {}  # peer -> the first entry that it may lack
        self.stored = {}  # peer -> the last entry that it is known to have
        self.waiting = {}  # entry -> the request to answer when it is committed

    def lead(self):
        self.next = {peer: len(self.log) for peer in self.node.peers}
        self.stored = {peer: 0 for peer in self.node.peers}
        self.waiting = {}
        super().lead()

    def serve(self, request):
        if request["body"]["type"] == "read":
            return self.apply(request["body"])
        return self.append(request)

    def append(self, request):
        self.waiting[len(self.log)] = request
        self.log.append({"term": self.term, "operation": request["body"]})

    def update(self, peer):
        before = self.next[peer] - 1
        self.ask(peer, {"type": "append", "before": before, "before_term": self.log[before]["term"],
                        "entries": self.log[before + 1:before + 100], "committed": self.committed}, self.on_updated)

    def on_append(self, request):
        reply, body = super().on_append(request), request["body"]
        if reply["term"] > body["term"]:
            return reply
        before = body["before"]
        if before >= len(self.log) or self.log[before]["term"] != body["before_term"]:
            return {**reply, "lacks": min(before, len(self.log))}
        for index, entry in enumerate(body["entries"], before + 1):
            if index < len(self.log) and self.log[index]["term"] != entry["term"]:
                del self.log[index:]
            if index == len(self.log):
                self.log.append(entry)
        last = before + len(body["entries"])
        self.commit(min(last, body["committed"]))
        return {**reply, "stored": last}

    def on_updated(self, peer, reply):
        if "lacks" in reply:
            self.next[peer] = reply["lacks"]
            return
        self.stored[peer] = max(self.stored[peer], reply["stored"])
        self.next[peer] = self.stored[peer] + 1
        last = sorted([len(self.log) - 1, *self.stored.values()], reverse=True)  # Of each node, the furthest first.
        most_have = last[len(last) // 2]
        if self.log[most_have]["term"] == self.term:  # An older entry may still be replaced, whoever has it.
            self.commit(most_have)

    def commit(self, last):
        while self.committed < last:
            self.committed += 1
            reply = self.apply(self.log[self.committed]["operation"])
            if self.role == "leader" and self.committed in self.waiting:
                self.node.reply(self.waiting.pop(self.committed), reply)


if __name__ == "__main__":
    run(Log)
