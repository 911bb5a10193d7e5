#!/usr/bin/env python3
"""Programs seed random generators from the clock, a process id or an address, so no two starts may have the same."""

import json
import re
import unittest

import runs
import stack

PRINTS_START = """#!/usr/bin/python3 -BSu
import os, socket, sys, time
print("start", time.time_ns(), os.getpid(), id([]), file=sys.stderr)
if sys.argv[1:]:
    os.execv(sys.argv[1], sys.argv[1:])
listener = socket.create_server(("", 7000))
time.sleep(1000)
"""


class Starts(stack.StackTestCase):
    def starts(self, nodes, *words):
        """The time in ns, the process id and an address, for the first start of each node and for a joint restart."""
        self.write("faults.jsonl", json.dumps({"at": "1s", "f": "kill", "nodes": nodes, "for": "1s"}))
        self.gyre("test", "--time-limit", 3, "--seed", 1, "--faults", "faults.jsonl", *words, status=0, env=self.env)
        logs = "".join(self.read(f"store/latest/node-logs/{node}.log") for node in nodes)
        rows = [[int(word) for word in line.split()] for line in re.findall(r"(?m)^start (.*)", logs)]
        self.assertEqual(len(rows), 2 * len(nodes), logs)
        return list(zip(*rows))

    def assert_all_differ(self, times, *others):
        for values in [time // 10**6 for time in times], [time % 10**6 for time in times], *others:
            self.assertEqual(len(set(values)), len(values), values)

    def test_nodes(self):
        words = ("-w", "echo", "--node-count", 3, "--bin", self.write("start.py", PRINTS_START, 0o755), "--", runs.built("cpp-echo"))
        self.assert_all_differ(*self.starts(["n0", "n1", "n2"], *words))
        times, pids, _ = self.starts(["n0", "n1", "n2"], "--start-gap", 0, *words)
        self.assertEqual((len(set(times)), len(set(pids))), (2, 1))

    def test_services(self):
        self.write("start.py", PRINTS_START, 0o755)
        self.assert_all_differ(*self.starts(["a", "b", "c"], "--service", "a,b,c=./start.py", "--client", "sleep 3"))

    def test_containers(self):
        start = "#!/bin/sh\ntouch /now && echo start $(stat -c %y /now | cut -c 18-29 | tr -d .) && exec sleep 1000\n"
        service = "{image: busybox, command: /start.sh, volumes: ['./start.sh:/start.sh']}"
        self.project("".join(f"  {name}: {service}\n" for name in "abc"), {"start.sh": start})
        self.assert_all_differ(*self.starts(["a", "b", "c"], "--compose", "compose.yaml"))


if __name__ == "__main__":
    unittest.main()
