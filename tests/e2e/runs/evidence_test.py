#!/usr/bin/env python3
"""A report shows the events that did the damage. The programs are in tests/e2e/runs/evidence."""

import json
import os
import re
import shutil
import sys
import unittest

import runs
from golden import Message
from stack import StackTestCase

PROGRAMS = os.path.join(runs.HERE, "evidence")
COMPOSE = "gyre test --compose compose.yaml --seed 1"
CRASH = "-w echo --node-count 2 --time-limit 3 --rate 10 --p-duplicate 0.02 --seed 4"


class Evidence(StackTestCase):
    def nodes(self, program, options):
        self.sh(f"gyre test {options} --bin {sys.executable} -- -S {PROGRAMS}/{program}", status=1)

    def stack(self, name):
        self.project("")
        shutil.copytree(f"{PROGRAMS}/{name}", self.scratch, dirs_exist_ok=True)

    def report(self):
        return json.loads(self.sh("gyre explain --json"))

    @runs.long
    def test_a_lost_order_is_followed_across_services(self):
        self.stack("lost-order")
        self.sh(f"{COMPOSE} --client ./test.sh --faults faults.jsonl", status=1)
        report = self.report()
        order = re.search(r"order-\d+", report["headline"])[0]
        calls = [(call["depth"], call["to"], call["request"], call["outcome"], call["fault"]) for call in report["requests"][0]["calls"]]
        self.assertEqual(calls, [(0, "front", f"GET /cgi-bin/order?{order}", "ok", None),
                                 (1, "store", "connect to port 80", "refused", "kill: store")])
        self.assertLess(len(report["events"]), 20)
        self.assertIn("store", report["moments"][0]["text"])

        printed = self.sh("gyre bisect --json --time-budget 600")
        result = json.loads(printed.splitlines()[-1])
        self.assertIn("kill", result["window"])
        self.assertEqual(result["label"], "")
        self.assertEqual([(fault["text"], fault["without"]) for fault in result["faults"]], [("kill: store", "passes")])
        self.assertEqual(self.report()["cause"]["faults"], result["faults"])
        self.assertFalse(os.path.exists(self.path(f"{result['passing_run']}/requests.jsonl")))

    def test_a_call_that_ends_at_the_name_lookup(self):
        self.stack("lost-order")
        self.write("front/order", self.read("front/order").replace("$(cat /tmp/address)", "store"), 0o755)
        self.sh(f"{COMPOSE} --client ./test.sh --faults faults.jsonl", status=1)
        report = self.report()
        order = re.search(r"order-\d+", report["headline"])[0]
        first, *others = [call for request in report["requests"] for call in request["calls"]]
        self.assertEqual((first["request"], first["fault"]), (f"GET /cgi-bin/order?{order}", "kill: store"))
        self.assertEqual({call["fault"] for call in others}, {None})
        for text in first["result"], report["moments"][1]["text"]:
            Message("skipped-call").assert_in(text)

    @runs.long
    def test_only_needed_faults_are_named(self):
        self.stack("lost-order")
        self.write("more.jsonl", '{"at":"0.5s","f":"pause","nodes":["front"]}\n{"at":"0.6s","f":"resume"}\n' + self.read("faults.jsonl"))
        self.sh(f"{COMPOSE} --client ./test.sh --faults more.jsonl", status=1)
        printed = self.sh("gyre bisect")
        self.assertIn("kill: store", printed)
        self.assertNotIn("pause", printed)
        self.assertEqual([fault["without"] for fault in self.report()["cause"]["faults"]], ["fails", "passes"])

    @runs.long
    def test_a_fault_that_hit_another_value_is_not_named(self):
        self.stack("lost-order")
        self.write("compose.yaml", self.read("compose.yaml").replace(', "/tmp"]', "]\n    tmpfs: /tmp"))
        self.write("faults.jsonl", '{"at":"1.4s","f":"kill","nodes":["store"]}\n{"at":"1.5s","f":"start","files":"kept"}\n'
                   '{"at":"3.6s","f":"pause","nodes":["front"]}\n{"at":"5.6s","f":"resume"}\n')
        self.write("test.sh", self.read("test.sh").replace("seq 20", "seq 6"), 0o755)
        self.sh(f"{COMPOSE} --client ./test.sh --faults faults.jsonl", status=1)
        report = self.report()
        self.assertIn("order-1 ", report["headline"])
        summary = " ".join([report["summary"], *(moment["text"] for moment in report["moments"])])
        self.assertEqual(set(re.findall(r"(?i)order-\d+|pause|kill", summary)), {"order-1"})
        self.assertEqual(report["requests"][0]["title"], "GET /cgi-bin/order?order-1")
        self.assertIn("kill: store", [event["body"] for event in report["events"]])
        self.assertIn("gyre shrink", report["faults_note"])

        printed = self.sh("gyre shrink", status=1)
        self.assertRegex(printed, r"(?s), 1 fault,.*shrunk from .*, 2 faults,")
        self.assertIn("gyre kills store.", [moment["text"] for moment in self.report()["moments"]])

    def test_a_missing_element_is_followed_from_its_write(self):
        self.nodes("skips-appends.py", "-w txn-list-append --node-count 2 --rate 30 --time-limit 2 --jitter 0 "
                   "--consistency-models serializable --seed 1")
        number = [failure["kind"] for failure in self.report()["failures"]].index("incompatible-order") + 1
        report = json.loads(self.sh(f"gyre explain --json --failure {number}"))
        key, *reads = re.search(r"(\d+) .*?(\[.*?\]).*?(\[.*?\])", report["headline"]).groups()
        shorter, longer = sorted(map(json.loads, reads), key=max)
        (missing,) = set(shorter) - set(longer)
        self.assertIn(f"appends {missing} to key {key}", report["moments"][0]["text"])
        self.assertRegex(report["moments"][1]["text"], rf"^n1 \D+ {missing} \D+ n0")
        self.assertIn({"type": "follow", "key": int(key), "value": missing},
                      [json.loads(event["body"]) for event in report["events"] if event["text"] == "n0 -> n1"])

    def test_a_workload_program_has_only_its_own_messages(self):
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)
        shutil.copy(f"{PROGRAMS}/reads-a-page.py", self.scratch)
        printed = self.sh("gyre test -w ./reads-a-page.py --serve 'busybox httpd -f -p 8000' --time-limit 1 --seed 1", status=1)
        self.assertNotRegex(printed, r"between nodes|\binfo\b|\.\d{7}")
        self.assertEqual({node for event in self.report()["events"] if " -> " in event["text"] for node in event["text"].split(" -> ")},
                         {"workload", "n0"})
        # Each operation is one moment and one request, without the packets that open and close its connection.
        report = self.sh("gyre explain")
        self.assertEqual(report.split("\n", 1)[1].count("page-0"), 2, report)
        self.assertNotIn("port 8000", report)

    @runs.long
    def test_looking_into_a_container(self):
        self.stack("lost-order")
        self.sh(f"{COMPOSE} --client ./test.sh --faults faults.jsonl", status=1)
        calls = [json.loads(line) for line in self.sh("gyre journal --requests --node store --json").splitlines()]
        until = f"gyre replay --until {calls[1]['ended'] / 1e9:.6f}"
        self.assertEqual(self.sh(f"{until} --exec 'store=cat /tmp/all; ls /www/cgi-bin; exit 7'", status=7), "order-1\norder-2\nall\nput\n")
        self.sh(f"{until} --keep-files kept")
        self.assertEqual(self.read("kept/store/tmp/all"), "order-1\norder-2\n")
        down = next(call for call in calls if call["outcome"] == "refused")["sent"] / 1e9
        for line in (f"{until} --keep-files kept", f"{until} --exec ls", f"{until} --exec nobody=ls", "gyre replay --exec store=ls",
                     "gyre replay --until 9999 --exec store=ls", f"gyre replay --until {down + 0.02:.6f} --exec store=ls"):
            self.assertRegex(self.sh(line, status=254), r"\Agyre: --(exec|keep-files)\b.*\n\Z")

    def test_reordered_copies_are_whole(self):
        self.nodes("replica-appends-late.py", "-w kafka --node-count 2 --concurrency 2n --rate 60 --time-limit 2 --latency 10 "
                   "--latency-dist exponential --seed 1")
        witness = json.loads(self.read("store/latest/results.json"))["anomalies"][0]["witness"]
        events = self.report()["events"]
        bodies = [(json.loads(event["body"]), event) for event in events if event["kind"] == "message"]
        copies = {body["entry"][1]: event for body, event in bodies if body["type"] == "copy" and str(body["key"]) == str(witness["key"])}
        first, second = sorted((copies[witness[name]] for name in ("value", "value2")), key=lambda event: event["time"])
        self.assertIn(f"before the copy sent at {first['time'] / 1e9:.6f}", second["note"])
        for name in "value", "value2":
            self.assertTrue(any(event["kind"] == "invoke" and event["body"].endswith(f",{witness[name]}]]") for event in events))

    @runs.long
    def test_an_exception_stays_first_after_bisect(self):
        self.nodes("crash-on-second-ack.py", CRASH)
        head = self.sh("gyre explain").split("\n\n")[:2]
        self.assertRegex(head[1], r'(?s)crash-on-second-ack.py",\s+line\s+\d+.*KeyError')
        self.assertTrue(any('"seen"' in event["body"] or '"look"' in event["body"] for event in self.report()["events"] if "DUPLICATED" in event["note"]))
        self.sh("gyre bisect")
        self.assertEqual(self.sh("gyre explain").split("\n\n")[:2], head)

    def test_log_lines_that_repeat_a_message_are_left_out(self):
        with open(f"{PROGRAMS}/crash-on-second-ack.py", encoding="utf-8") as file:
            logs = '    print("Received", message, file=sys.stderr)\n    print("waiting for", len(waiting), file=sys.stderr)\n'
            self.write("node.py", file.read().replace("    body = message", logs + "    body = message"), 0o755)
        self.sh("gyre test -w echo --node-count 2 --time-limit 1 --rate 2 --p-duplicate 0.9 --seed 1 --bin ./node.py", status=1)
        lines = [event["body"] for event in self.report()["events"] if event["kind"] == "log"]
        self.assertTrue(any(line.startswith("waiting") for line in lines), lines)
        self.assertEqual([line for line in lines if line.startswith("Received")], [])

    def test_the_journal_as_json(self):
        self.nodes("crash-on-second-ack.py", CRASH)
        records = [json.loads(line) for line in self.sh("gyre journal --json").splitlines()]
        self.assertEqual([record["kind"] for record in records], [line.split()[1] for line in self.sh("gyre journal").splitlines()])
        first = next(record for record in records if record["kind"] == "send")
        self.assertEqual((first["to"], first["body"]["type"]), (first["body"]["node_id"], "init"))

    @runs.long
    def test_a_failure_that_needs_an_unfinished_command(self):
        self.stack("unfinished-driver")
        self.sh(f"{COMPOSE} --concurrency 1 --time-limit 3", status=1)
        self.assertRegex(self.sh("gyre bisect --time-budget 600"), r"(?s)In a shrunk run.* runs .*driver.* certain")


if __name__ == "__main__":
    unittest.main(verbosity=2)
