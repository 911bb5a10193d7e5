#!/usr/bin/env python3
"""The evidence that leads from a report to the code: stacks, the nearest passing run, and the window of a fault."""

import json
import subprocess
import sys
import unittest

import runs

CRASHES = r"""
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
static int* ledger;
static void report(int number) {
  for (int i = 0; i < 99; ++i) fprintf(stderr, "gauge:%d\n", i);
  signal(number, SIG_DFL);
  raise(number);
}
static void settle(void) { *ledger += 1; }
static void refund(void) { *ledger -= 1; }
int main(int count, char** words) {
  char line[4096];
  signal(SIGSEGV, report);
  if (count > 1 && words[1][0] == 'n') settle();
  fgets(line, sizeof line, stdin);
  puts("{\"src\":\"n0\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1}}");
  fflush(stdout);
  fgets(line, sizeof line, stdin);
  count > 1 ? refund() : settle();
}
"""
NODE = """#!/usr/bin/env python3
import json, os, sys
def send(dest, **body):
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
def call(dest, **body):
    send(dest, msg_id=1, **body)
    return json.loads(input())["body"]
%s
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    result = {} if body["type"] in ("init", "topology") else handle(body)
    if "msg_id" in body:
        send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **result)
"""
REWRITES = """
def save(elements):
    with open("set", "w") as file:
        file.write(json.dumps(elements))
def handle(body):
    elements = json.loads(open("set").read() or "[]") if os.path.exists("set") else []
    if body["type"] == "read":
        return {"value": elements}
    save([*elements, body["element"]])
    return {}
"""
FORGETFUL_SET = """#!/usr/bin/python3 -BS
import json, sys
elements = []
for message in map(json.loads, sys.stdin):
    request = message["body"]
    elements += [request["element"]] if "element" in request else []
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], "value": elements}
    print(json.dumps({"src": "n0", "dest": message["src"], "body": body}), flush=True)
"""
STALE = """
def handle(body):
    while body["type"] == "add":
        old = call("seq-kv", type="read", key="sum").get("value", 0)
        if call("seq-kv", type="cas", key="sum", to=old + body["delta"], create_if_not_exists=True, **{"from": old})["type"] == "cas_ok":
            return {}
    return {"value": call("seq-kv", type="read", key="sum").get("value", 0)}
"""
RETRIES = """
def handle(body):
    while True:
        call("lin-kv", type="read", key="lock")
"""
RELAYS = """
def handle(body):
    for node in ("n0", "n1", "n2") if body["type"] == "broadcast" else ():
        send(node, type="broadcast", message=body["message"])
    return {"messages": []} if body["type"] == "read" else {}
"""
# It reuses an id if lin-kv is slow.
IMPATIENT = """
import time
last = 0
def handle(body):
    global last
    begun = time.time()
    call("lin-kv", type="write", key="id", value=last)
    last += time.time() - begun < 0.13
    return {"id": last}
"""
SPINS = """
def handle(body):
    for _ in range(10**18):  # gyre would detect a loop that changes nothing
        pass
"""
OWN_LISTS = """
lists = {}
def handle(body):
    return {"txn": [[f, key, lists.setdefault(key, []).append(value) or value if f == "append" else [*lists.get(key, [])]]
                    for f, key, value in body["txn"]]}
"""
# The shop charges again if the bank's response is lost.
SHOP = r"""
import http.server, sys, time, urllib.request
charges = 0
def get(url):
    return urllib.request.urlopen("http://" + url).read()
def charge_again():
    print("warning: no receipt \x1b]0;", file=sys.stderr)
    get("bank:80/charge/again")
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        global charges
        if self.path == "/order":
            try:
                get("bank:80/charge")
                get("bank:80/thanks")
            except OSError:
                charge_again()
        elif "charge" in self.path:
            charges += 1
            time.sleep(1)
        try:
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n%d" % charges + b" terms" * 999)
        except OSError:
            pass
if sys.argv[1] == "serve":
    http.server.HTTPServer(("", 80), Handler).serve_forever()
get("shop:80/order")
assert get("bank:80/count").startswith(b"1"), "charged twice"
""".replace("80", "8000")


def flat(done):
    return " ".join(done.out.split())


class ReportRuns(runs.RunsTestCase):
    def run_node(self, handler, options, status):
        return self.gyre(*options.split(), "--bin", self.write("node.py", NODE % handler, 0o755), status=status)

    def test_a_crash_is_named_by_its_stack(self):
        subprocess.run(["cc", "-g", "-w", "-o", "node", self.write("node.c", CRASHES)], cwd=self.scratch, check=True)
        for function, line, words in ("settle", 11, ()), ("refund", 12, ("--", "refund")):
            done = self.gyre(*"test -w echo --bin ./node --node-count 1 --seed 1 --json".split(), *words, status=1)
            self.assertEqual(done.json()["identity"]["place"], function)
            report = self.gyre("explain", "--json").json()
            self.assertIn(function, report["headline"])
            self.assertEqual(report["evidence"][0]["lines"], [f"{function} (node.c:{line})", "main (node.c:21)"])
        self.assertIn("node.c:11", self.gyre("run", "--seed", 1, "--", "sh", "-c", "./node now; exit 3", status=1).out)
        self.gyre(*"test -w echo --bin ./node --node-count 1 --seed 1".split(), status=1)
        self.write("store/latest/stacks.json", "[1]")
        self.assertIn("stacks.json", self.gyre("explain", status=254).err)

    @runs.long
    def test_a_needed_delay_is_listed_and_compared(self):
        self.run_node(IMPATIENT, "test -w unique-ids --node-count 1 --concurrency 1 --time-limit 10 --latency 30 --latency-dist exponential --seed 1", 1)
        report = flat(self.gyre("shrink", "--time-budget", 600, status=1))
        self.assertRegex(report, r"A message (n0 -> lin-kv|lin-kv -> n0) takes \d+ ms instead of")
        timeline = report.split("What happened")[1]
        self.assertGreaterEqual(timeline.count("n0 -> lin-kv"), timeline.count("lin-kv -> n0"))
        self.assertIn("the delay at", json.loads(self.read("store/latest/experiments.json"))["without"])

    @runs.long
    def test_a_stuck_node_is_named_with_its_stack(self):
        self.run_node(SPINS, "test -w unique-ids --node-count 1 --availability total --step-wall-limit 2 --seed 1", 2)
        self.assertRegex(flat(self.gyre("explain")), r"^# Node n0.* runs at node\.py:\d+ handle")

    def test_a_read_is_not_blamed_for_a_later_write(self):
        self.run_node(OWN_LISTS, "test -w txn-list-append --node-count 2 --latency 0 --time-limit 10 --seed 1", 1)
        report = self.gyre("explain", "--json").json()
        self.assertIn("G-single", report["kind"])  # one read misses a write, which began after it
        self.assertNotIn("did not see", report["headline"])

    @runs.long
    def test_a_needed_kill_shows_the_last_writes(self):
        self.run_node(REWRITES, "sweep -w g-set --node-count 1 --nemesis kill --crash-at call --time-limit 5 --seeds 1-50 --fixed "
                      "--stop-after 1 --jobs 1", 1)
        self.gyre("shrink", "--time-budget", 600, status=1)
        lines = self.gyre("explain", "--json").json()["evidence"][0]["lines"]
        self.assertRegex(lines[0], r"write\(set.*node.py:\d+ save < handle")
        self.assertIn("O_TRUNC", lines[1])

    @runs.long
    def test_the_passing_run_and_the_window(self):
        shop = f"{sys.executable} {self.write('shop.py', SHOP)}"
        self.write("faults.jsonl", '{"at": "0.5s", "f": "start-resets", "kind": "one", "nodes": ["bank"]}\n')
        self.gyre("test", "--serve", f"{shop} serve", "--client", f"{shop} test",
                  *"--nodes shop,bank --faults faults.jsonl --latency 10 --time-limit 5 --seed 1".split(), status=1)
        self.assertLess(self.gyre("explain").out.count("terms"), 200)
        self.assertGreater(self.gyre("explain", "--full").out.count("terms"), 999)
        self.gyre("shrink", "--time-budget", 600, status=1)
        self.assertIn("GET /charge", self.gyre("bisect", "--json", "--time-budget", 600, status=0).json()["window"])
        window = json.loads(self.read("store/latest/experiments.json"))["window"]
        self.assertLess(window["after"]["time"], window["at"])
        self.assertAlmostEqual(window["before"]["time"] - window["after"]["time"], 1e9, delta=1e8)
        self.assertIn("do_GET", window["after"]["source"])
        report = self.gyre("explain")
        self.assertLessEqual(len(report.out.splitlines()), 50)
        self.assertNotIn("\x1b", report.out)
        for row in r"\+ shop logs: warning", r"\+ shop -> bank GET /charge/again", r"shop.py:5 get < charge_again", r"- shop -> bank GET /thanks":
            self.assertRegex(flat(report), row)

    def test_a_fault_after_the_last_operation_is_reported_and_bounds_no_window(self):
        self.write("node.py", FORGETFUL_SET, 0o755)
        test = "test -w g-set --bin ./node.py --node-count 1 --time-limit 2 --faults faults.jsonl --seed 1".split()
        self.write("faults.jsonl", '{"at": "1.999s", "f": "kill", "nodes": ["n0"]}')
        self.assertIn("kill at 1.999s", flat(self.gyre(*test, status=0)))
        self.write("faults.jsonl", '{"at": "1s", "f": "kill", "nodes": ["n0"], "for": "1ms"}')
        self.gyre(*test, status=1)
        self.gyre("bisect", "--time-budget", 600, status=0)
        self.assertIsNone(json.loads(self.read("store/latest/experiments.json"))["window"].get("before"))

    @runs.long
    def test_mistakes_of_beginners_are_named(self):
        self.run_node(STALE, "sweep -w g-counter --node-count 3 --time-limit 2 --rate 20 --seeds 1-50 --fixed --stop-after 1 --jobs 1", 1)
        self.assertRegex(self.gyre("explain", "--json").json()["summary"], "seq-kv.*stale")
        self.run_node(RETRIES, "test -w unique-ids --node-count 1 --time-limit 1 --latency 20 --availability total --recover-within 0 --seed 1", 1)
        self.assertRegex(self.gyre("explain", "--json").json()["summary"], r"\d+ times.*lin-kv.*lock")
        storm = "test -w broadcast --node-count 3 --seed 1 --json"
        self.assertEqual(self.run_node(RELAYS, storm, 1).json()["site"], "endless-traffic: broadcast")


if __name__ == "__main__":
    unittest.main()
