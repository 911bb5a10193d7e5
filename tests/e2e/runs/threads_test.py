#!/usr/bin/env python3
"""--thread-schedule: random finds a lost update between two threads, in an order that comes again; fifo never does."""

import json
import subprocess
import unittest

import runs
from golden import Message

RACE = ("-w", "unique-ids", "--bin", runs.built("bad-racy-ids"), "--nodes", "n0", "--concurrency", "10", "--rate", "1000",
        "--service-time", "5", "--time-limit", "0.2")

# Two threads that yield to each other before the first message is read.
YIELDING_NODE = """
import json, os, sys, threading
def busy():
    for _ in range(3_000):
        os.sched_yield()
threads = [threading.Thread(target=busy) for _ in range(2)]
for thread in threads: thread.start()
for thread in threads: thread.join()
for line in sys.stdin:
    message = json.loads(line)
    body = dict(message["body"], type=message["body"]["type"] + "_ok", in_reply_to=message["body"]["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""

# Sets a flag right after a write that wakes the thread which looks at it. If that goes well, it becomes the program
# that its argument names.
WAKING_NODE = """
#include <unistd.h>
#include <thread>
int main(int, char** argv) {
  static volatile bool ready;
  int ends[2];
  if (pipe(ends) != 0) return 2;
  std::thread reader([&] { if (char byte; read(ends[0], &byte, 1) != 1 || !ready) _exit(7); });
  usleep(1000);
  if (write(ends[1], "x", 1) != 1) return 2;
  ready = true;
  reader.join();
  return execl(argv[1], argv[1], nullptr);
}
"""


class Threads(runs.RunsTestCase):
    def test_first_come_first_served_never_loses_an_update(self):
        done = self.gyre("sweep", "--seeds", "1-200", *RACE, "--fixed", status=0, timeout=280)
        self.assertIn("\n200 seeds: 200 valid", done.out)

    @runs.long
    def test_other_orders_convict(self):
        for order in ("random", "pct", "late"):
            with self.subTest(order):
                done = self.gyre("sweep", "--seeds", "1-60", *RACE, "--fixed", "--thread-schedule", order,
                                 *runs.FIRST_FAILURE, status=1, timeout=280)
                Message("duplicated-id").assert_in(done.out)
                self.assertNotIn("not reproduced", done.out.lower())

    def test_the_order_is_recorded_comes_again_and_can_be_overridden(self):
        for seed in range(1, 50):
            first = self.gyre("test", "--seed", seed, *RACE, "--thread-schedule", "random", "--doublecheck", "--json")
            self.assertEqual(first.json()["doublecheck"], "equal")
            if first.status == 1:
                break
        self.assertEqual(json.loads(self.read("store/latest/run.json"))["config"]["thread-schedule"], "random")
        again = self.gyre("replay", "store/latest", "--strict", status=1)
        Message("reproduced-digest-3", digest=first.digest()).assert_in(again.out)
        decisions = [json.loads(line) for line in self.read("store/latest/decisions.jsonl").splitlines()]
        preempted = [dict(decision, value=0) for decision in decisions if decision["kind"] == "preempt"]
        # Without its preemptions nobody is interrupted between the counter's read and its write.
        self.write("none", "\n".join(map(json.dumps, preempted)))
        self.gyre("replay", "store/latest", "--override", "none", status=0)

    def test_a_thread_is_preempted_right_after_it_has_woken_another(self):
        subprocess.run(["c++", "-std=c++23", "-O1", "-pthread", self.write("wakes.cc", WAKING_NODE), "-o", self.path("wakes")],
                       check=True)
        sweep = ("sweep", "-w", "echo", "--bin", "./wakes", "--node-count", "4", "--time-limit", "0.5", "--fixed",
                 *runs.FIRST_FAILURE)
        self.gyre(*sweep, "--seeds", "1-5", "--", runs.built("cpp-echo"), status=0)
        for order in ("random", "pct"):
            with self.subTest(order):
                done = self.gyre(*sweep, "--seeds", "1-400", "--thread-schedule", order, "--", runs.built("cpp-echo"), status=1)
                self.assertIn("exited with status 7", done.out)

    @runs.long
    def test_a_busy_start_is_not_stepped_for_long(self):
        node = self.write("node.py", YIELDING_NODE)
        self.gyre("test", "-w", "echo", "--bin", "/usr/bin/python3", "--nodes", "n0", "--concurrency", "1", "--rate",
                  "10", "--time-limit", "0.5", "--seed", "1", "--thread-schedule", "random", "--", node, status=0)
        decisions = [json.loads(line) for line in self.read("store/latest/decisions.jsonl").splitlines()]
        at_start = sum(decision["kind"] == "preempt" for decision in decisions if decision["at"] < 10_000_000)
        # One in two turns and one in eight calls of the 2048 points at the start, of the 6000 that there are.
        self.assertGreater(at_start, 2048 // 8)
        self.assertLess(at_start, 2048)


if __name__ == "__main__":
    unittest.main()
