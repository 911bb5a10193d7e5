#!/usr/bin/env python3
"""check_events, --properties and labels. kinds_test.py crosses them with every kind of run."""

import json
import os
import shutil
import subprocess
import unittest

import runs
from golden import Message

ROOT = runs.ROOT
LIBRARIES = os.path.join(ROOT, "tests/programs/own_workloads/libraries")
RESTART = '{"at": "400ms", "f": "kill", "nodes": ["n0"]}\n{"at": "600ms", "f": "start", "files": "kept"}\n'
TICKETS = "-w echo --bin ./ticket_node.py --node-count 2 --time-limit 1 --rate 20 --rpc-timeout 0.1 --faults faults.jsonl".split()
HEAD = "#!/usr/bin/python3 -BS\nimport json, gyre\n"
# Prints nothing, and answers each HTTP request with 200.
SERVER = """#!/usr/bin/python3 -BS
import socket
listener = socket.create_server(("", 80))
while True:
    with listener.accept()[0] as connection:
        connection.recv(1000)
        connection.sendall(b"HTTP/1.0 200 OK\\r\\nContent-Length: 2\\r\\n\\r\\nok")
"""
POSTS = """
    def generate(self, draw):
        return {"f": "pay", "order": draw.integer(1, 3)}
    def invoke(self, node, op):
        import socket
        with socket.create_connection((node, 80)) as connection:
            connection.sendall(b'POST /charges/%d HTTP/1.0\\r\\nX-Try: 1\\r\\nContent-Length: 26\\r\\n\\r\\n{"password": "hunter2-22"}' % op["order"])
            connection.recv(100)
"""
# Sends HTTP to port 80, the start of TLS to port 443, and a datagram. Its last request ends in the middle.
MIXED_CLIENT = """#!/usr/bin/python3 -BS
import socket, time
for node, port, text in ("n0", 80, b"GET /a HTTP/1.0\\r\\n\\r\\n"), ("n1", 443, b"\\x16\\3\\1\\0\\1x"), ("n0", 80, b"GET /b HT"):
    with socket.create_connection((node, port)) as connection:
        connection.sendall(text)
        connection.recv(100)
socket.socket(type=socket.SOCK_DGRAM).sendto(b"hits:1|c", ("n0", 8125))
time.sleep(0.1)
"""
CRASHING_NODE = """#!/bin/sh
read -r line
echo '{"src": "n0", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}'
read -r line
exit 3
"""
JAVA_THREADS = """import gyre.Gyre;
public class Threads extends Gyre.Workload<Object> {
    @Override public void checkEvents(java.util.List<Gyre.Op> events) {
        Thread thread = new Thread(() -> { assert false : "in a thread"; });
        thread.start();
        while (thread.isAlive()) Thread.yield();
    }
    public static void main(String[] args) { Gyre.run(Threads::new); }
}
"""


class Properties(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for path in f"{ROOT}/workloads/sdk/workload/gyre.py", f"{LIBRARIES}/ticket_node.py", f"{LIBRARIES}/tickets.py":
            shutil.copy(path, self.scratch)
        self.write("faults.jsonl", RESTART)

    def program(self, body, name="own.py"):
        self.write(name, f"{HEAD}class Own(gyre.Workload):\n    pass\n{body}\ngyre.main(Own)\n", 0o755)
        return f"./{name}"

    def check(self, *lines, fields=""):
        return self.program(f"    {fields}\n    def check_events(self, events):\n" + "".join(f"        {line}\n" for line in lines))

    def edit(self, name, old, new):
        self.assertIn(old, self.read(name))
        self.write(name, self.read(name).replace(old, new), 0o755)

    def events(self, fields, *words):
        self.gyre(*words, "--properties", self.check('json.dump(events, open("events.json", "w"))', fields=fields), status=0)
        return json.loads(self.read("events.json"))

    def test_events_agree_with_the_journal_and_the_logs(self):
        plain = self.gyre("test", *TICKETS, "--seed", 1, status=0).digest()
        events = self.events("", "test", *TICKETS, "--seed", 1)
        self.assertEqual(json.loads(self.read("store/latest/run.json"))["result"]["digest"], plain)
        self.assertEqual([each["index"] for each in events], list(range(len(events))))
        self.assertEqual([each["time"] for each in events], sorted(each["time"] for each in events))
        self.assertEqual({each["kind"] for each in events}, {"send", "receive", "drop", "log", "operation", "fault", "start", "exit"})
        journal = [json.loads(line) for line in self.gyre("journal", "--json", status=0).out.splitlines()]
        for kind in "send", "receive", "drop":
            self.assertEqual([(round(each["time"] * 1e9), each["from"], each["to"]) for each in events if each["kind"] == kind],
                             [(each["time"], each["from"], each["to"]) for each in journal
                              if each["kind"] == kind and each["from"][0] == each["to"][0] == "n"])
        bodies = {each["id"]: each["body"] for each in events if each["kind"] == "send"}
        self.assertTrue(all(each["body"] == bodies[each["id"]] for each in events if each["kind"] in ("receive", "drop")))
        self.assertEqual([each["text"] for each in events if each["kind"] == "log" and each["node"] == "n0"],
                         self.read("store/latest/node-logs/n0.log").splitlines())
        self.assertEqual([each["kind"] for each in events if each["kind"] in ("operation", "log", "send")][:3], ["operation", "log", "send"])
        self.assertEqual(self.events("", "check", "store/latest"), events)
        self.assertEqual({each["kind"] for each in self.events('event_kinds = ["exit", "log"]', "check", "store/latest")}, {"exit", "log"})

    @runs.long
    def test_a_violation_is_reported_shrunk_saved_and_proved_fixed(self):
        self.write("gyre.toml", '[default]\nbin = "./ticket_node.py"\nworkload = "echo"\nnode-count = 2\ntime-limit = 1\nrate = 20\nrpc-timeout = 0.1\n'
                                'faults = "faults.jsonl"\nproperties = "./tickets.py"\n')
        self.gyre("test", "--seed", 1, status=1)
        self.assertIn("\n2 operations, 1 fault", self.gyre("shrink", "store/latest", "--jobs", 1, status=1).out)
        self.assertEqual(self.gyre("explain", status=0).out.count('n0 sends n1 {"type":"claim","ticket":1}'), 2)
        self.gyre("save", "store/latest", "bug.json", "--nearby", 0, status=0)
        self.edit("ticket_node.py", '"type": "claim"', '"type": "take"')
        Message("events-no-longer-occur", shape="send claim").assert_in(self.gyre("replay", "bug.json", "--nearby", 1, status=2).out)
        self.edit("ticket_node.py", '"type": "take"', '"type": "claim"')
        self.edit("gyre.toml", "properties", "# properties")
        Message("check-events-no-longer-runs").assert_in(self.gyre("replay", "bug.json", "--nearby", 1, status=2).out)
        self.edit("gyre.toml", "# properties", "properties")
        self.edit("tickets.py", '== "claim"', '== "clam"')
        Message("no-run-had-label", label="a ticket is claimed").assert_in(self.gyre("replay", "bug.json", "--nearby", 1, status=2).out)
        self.edit("tickets.py", '== "clam"', '== "claim"')
        self.edit("ticket_node.py", '"count", "w"', '"count", "a"')
        self.gyre("replay", "bug.json", "--nearby", 1, status=0)

    @runs.long
    def test_a_fix_may_remove_a_forbidden_event(self):
        self.edit("ticket_node.py", 'open("count", "w"', 'if os.path.exists("count"): print("store is empty", file=sys.stderr)\nopen("count", "w"')
        program = self.check("for event in events:", '    if event["text"] == "store is empty":',
                             '        raise gyre.Violation("lost its store", event)', fields='event_kinds = ["log"]')
        self.assertIn("n0 logs: store is empty", self.gyre("test", *TICKETS, "--seed", 1, "--properties", program, status=1).out)
        self.gyre("save", "store/latest", "bug.json", "--nearby", 0, status=0)
        self.edit("ticket_node.py", 'if os.path.exists("count")', "if False")
        self.gyre("replay", "bug.json", "--nearby", 1, status=0)

    @runs.long
    def test_a_workload_checks_its_requests(self):
        self.write("server.py", SERVER, 0o755)
        options = ("test", "--serve", "./server.py", "--seed", 1, "--time-limit", 1, "--rate", 10)
        self.gyre(*options, "-w", self.program(POSTS, "posts.py"), status=0)
        check = self.check("pass", fields='event_kinds = ["request"]')
        self.assertIn("--store store", self.gyre("check", "store/latest", "--properties", check, status=254).err.replace("\n", " "))
        once = POSTS + """    event_kinds = ["request"]
    def check_events(self, events):
        paid = {}
        for event in events:
            assert (event["from"], event["to"], event["outcome"], event["response"]) == ("workload", "n0", "ok", "200 OK"), event
            assert event["request_headers"] == {"x-try": "1"} and event["connection"] == event["index"], event
            gyre.label("plain" if json.loads(event["request_body"]) == {"password": "hunter2-22"} else "masked")
            if paid.setdefault(event["request"], event) is not event:
                raise gyre.Violation("paid twice: " + event["request_body"], paid[event["request"]], event)
"""
        report = self.gyre(*options, "-w", self.program(once), status=1).out
        self.assertIn('paid twice: {"password": "***"}', " ".join(report.split()))
        self.assertNotIn("hunter2", self.read("store/latest/results.json") + self.read("store/latest/run.json"))
        self.assertEqual([each["message"] for each in json.loads(self.read("store/latest/results.json"))["assertions"]], ["plain"])
        self.assertEqual(self.gyre("explain", status=0).out.count("workload sends n0 POST /charges/"), 2)
        self.assertIn("paid twice", self.gyre("check", "store/latest", "-w", "./own.py", status=2).out.replace("\n", " "))
        of_messages = self.check("pass", fields='event_kinds = ["send"]')
        silent = self.gyre(*options, "-w", "./posts.py", "--properties", of_messages, status=2)
        Message("no-event-of-the-kind", kind="send").assert_in(silent.out)

    def test_a_property_holds_only_if_it_saw_all_requests_of_its_services(self):
        self.write("server.py", SERVER, 0o755)
        self.write("other.py", SERVER.replace("80", "443"), 0o755)
        self.write("client.py", MIXED_CLIENT, 0o755)
        live = ("test", "--service", "n0=./server.py", "--service", "n1=./other.py", "--client", "./client.py", "--seed", 1)

        def report(words, services, status, line="pass"):
            program = self.check(line, fields=f'event_kinds, event_services = ["request"], {services}')
            return " ".join(self.gyre(*words, "--properties", program, status=status).out.split())

        for words in live, ("check", "store/latest"):
            report(words, ["n0:80"], 0, 'assert [each["request"] for each in events] == ["GET /a"]')
            text = report(words, [], 2)
            Message("requests-not-seen", link="test->n0:8125", cause="gyre does not decode UDP").assert_in(text)
            self.assertIn("Also incomplete: test->n1:443", text)
        Message("requests-not-seen", link="test->n1:443", cause="the traffic is encrypted").assert_in(report(words, ["n1"], 2))
        report(words, ["test->n0:80", "n0->n1"], 0)
        self.assertIn('"n2", but the run has no node', report(words, ["n0:80", "n2"], 2))
        self.assertIn("n0:81, but its requests went to port 80", report(words, ["n0:81"], 2))
        report(words, [], 1, "assert not events")
        report(words, ["n0:http"], 254)
        os.remove(self.path("store/latest/gaps.json"))
        self.assertIn("--store store", report(words, ["n0:80"], 2))

    def test_gyre_run_passes_only_if_some_seed_has_each_required_label(self):
        program = self.check('gyre.label(events[-1]["text"])', fields='event_kinds, required_labels = ["log"], ["fine"]')
        for text, status in ("fine", 0), ("other", 2):
            done = self.gyre("run", "--seeds", "1-2", "--properties", program, "--json", "--", "echo", text, status=status)
            self.assertEqual(done.json()["obligations"][-1]["state"], "unchecked" if status else "met")
        Message("no-seed-had-label", label="fine").assert_in(done.out)

    def test_an_early_end_leaves_a_property_unchecked(self):
        self.write("node.sh", CRASHING_NODE, 0o755)
        program = self.check("assert False")
        crash = "-w g-set --bin ./node.sh --node-count 1 --time-limit 1".split()
        for options, status in (crash, 1), ([*TICKETS, "--max-messages", 10], 2):
            self.gyre("test", *options, "--seed", 1, "--properties", program, status=status)
            results = json.loads(self.read("store/latest/results.json"))
            self.assertEqual(results["properties"]["valid?"], "unknown")
            self.assertNotIn("events-not-checked", [each["kind"] for each in results["anomalies"]])
            Message("check-events-after-early-end").assert_in(self.gyre("check", "store/latest", "--properties", program, status=2).out)

    @runs.long
    def test_a_sweep_shows_labels_options_and_errors(self):
        workload = self.program("""    required_labels = ["always", "absent"]
    def generate(self, draw):
        gyre.label("generated")
        return {"f": "echo", "echo": draw.text()}
    def check(self, history):
        gyre.label("always")
        assert all(op["result"] == {"echo": op["echo"]} for op in history if op["outcome"] == "ok")""")
        done = self.gyre("sweep", *TICKETS[2:], "-w", workload, "--seeds", "1-2", "--jobs", 1, "--vary", "latency=1..2",
                         "--exercised", "out.json", "--junit", "out.xml", status=2)
        self.assertRegex(self.read("out.xml"), r'name="label absent"[^>]*>\s*<failure')
        self.assertIn("never        0  absent\n 100%        2  always\n", done.out)
        Message("no-seed-had-label", label="absent").assert_in(done.out)
        exercised = json.loads(self.read("out.json"))
        self.assertEqual(exercised["labels"][0], {"name": "absent", "seeds": 0, "count": 0, "required": True})
        self.assertGreater(exercised["labels"][2]["count"], 20)
        self.assertEqual(exercised["unmet_assertions"], ['required label "absent"'])
        self.assertEqual(sum(exercised["drawn"]["latency"].values()), 2)
        self.assertEqual({each["node"] for each in exercised["errors"]}, {"n0"})

    def test_texts_have_separators_and_other_characters(self):
        workload = self.program("""
    def generate(self, draw):
        return {"f": "echo", "echo": [draw.text(4) for _ in range(20)]}
    def check(self, history):
        seen = {each for op in history for text in op["echo"] for each in text}
        assert seen >= set(",:=|{}") and len([each for each in seen if each.isascii()]) > 100 and any("\\u1000" < each < "\\u6000" for each in seen)""")
        self.gyre("test", "--bin", "./ticket_node.py", "-w", workload, "--node-count", 1, "--time-limit", 1, "--rate", 100, "--seed", 1, status=0)

    @runs.long
    def test_lists_and_texts_shrink(self):
        workload = self.program("""
    def generate(self, draw):
        return {"f": "echo", "echo": [draw.list(0, 5, lambda: draw.integer(0, 9)), draw.text(), draw.boolean(), draw.integer(0, 9)]}
    def check(self, history):
        for op in history:
            numbers, text, _, last = op["echo"]
            if max(numbers, default=0) >= 7 and not text.isascii() and last >= 3:
                raise gyre.Violation("found", op)""")
        self.gyre("test", "--bin", "./ticket_node.py", "-w", workload, "--node-count", 1, "--time-limit", 1, "--rate", 50, "--seed", 1, status=1)
        self.gyre("shrink", "store/latest", "--jobs", 1, status=1)
        self.assertEqual([op["value"]["echo"] for op in self.history() if op["type"] == "invoke"], [[[7], "\xe9", False, 3]])

    @runs.long
    def test_mistakes(self):
        def refused(program):
            return " ".join(self.gyre("test", *TICKETS, "--seed", 1, "--properties", program, status=254).err.split())

        self.assertRegex(refused(self.check('events[0]["term"]')), r"properties program exited in check_events: .*own.py.*KeyError: 'term'")
        self.assertIn("returned False", refused(self.check("return False")))
        self.assertIn("or one event", refused(self.check('raise gyre.Violation("no", events[0]["node"])')))
        self.assertIn("Choose from send, receive", refused(self.check("pass", fields='event_kinds = ["sent"]')))
        self.assertIn("a list of names", refused(self.check("pass", fields='event_kinds = "send"')))
        self.assertIn("more than 1000 different labels", refused(self.check("[gyre.label(str(n)) for n in range(1001)] and None")))
        self.assertIn("rename it to check_events", refused(self.program("    def checkEvents(self, events): pass")))
        self.assertIn("no check_events method", refused(self.program("")))
        self.assertIn("only -w runs", refused(self.check("pass", fields="def check(self, history): pass")))
        self.assertIn("--properties", self.gyre("test", *TICKETS[2:], "-w", self.check("pass"), status=254).err)

    def test_a_mistake_names_its_stored_run_where_the_check_can_print(self):
        for command in ("test", "--seed", 3), ("sweep", "--seeds", "3-4", "--fixed"):
            error = self.gyre(*command, *TICKETS, "--properties", self.check('events[0]["term"]'), status=254).err
            self.assertIn("The seed was 3.", error)
            self.check('print("starts:", len(events))', "[gyre.label(each[\"node\"]) for each in events] and None", fields='event_kinds = ["start"]')
            again = " ".join(self.gyre(*error.splitlines()[-1].split()[1:], status=0).out.split())
            self.assertIn("starts: 3", again)
            self.assertIn("n0 (2), n1 (1)", again)
        self.assertIn("starts: 3", self.gyre("test", *TICKETS, "--seed", 3, "--properties", "./own.py", status=0).out)
        self.assertIn("starts: 1", self.gyre("run", "--seed", 1, "--properties", "./own.py", "--", "true", status=0).out)

    def test_the_limit_of_a_check_leaves_out_the_wait_for_a_cpu(self):
        options = ("test", *TICKETS, "--seed", 1, "--step-wall-limit", 1, "--properties")
        self.assertIn("--step-wall-limit", self.gyre(*options, self.check("__import__('time').sleep(100)"), status=254).err)
        cpu = min(os.sched_getaffinity(0))
        rival = subprocess.Popen(["taskset", "-c", str(cpu), "sh", "-c", "while :; do :; done"])
        self.addCleanup(rival.wait)
        self.addCleanup(rival.kill)
        starved = self.check("import os, time", f"os.sched_setaffinity(0, [{cpu}])", "os.nice(10)", "end = time.monotonic() + 2",
                             "while time.monotonic() < end: pass")
        self.gyre(*options, starved, status=0)

    def test_a_check_fails_with_its_threads(self):
        for body, status, text in ("assert False, 'in a thread'", 1, "in a thread (own.py:"), ("events[0]['term']", 254, "KeyError"):
            check = self.check("import threading", f"def work(): {body}", "thread = threading.Thread(target=work)",
                               "thread.start()", "thread.join()")
            done = self.gyre("run", "--seed", 1, "--properties", check, "--", "echo", "a", status=status)
            self.assertIn(text, done.out + done.err)

    @runs.languages
    def test_a_check_in_java_fails_with_its_threads(self):
        if not shutil.which("javac"):
            self.skipTest("javac is not installed")
        subprocess.run(["javac", "-d", self.scratch, f"{ROOT}/workloads/sdk/workload/Gyre.java", self.write("Threads.java", JAVA_THREADS)],
                       check=True)
        done = self.gyre("run", "--seed", 1, "--properties", f"java -cp {self.scratch} Threads", "--", "echo", "a", status=1)
        self.assertIn("in a thread (Threads.java:", done.out)

    def test_a_request_is_whole(self):
        self.write("server.py", SERVER.replace("connection.recv(1000)", "while b'END' not in connection.recv(1000): pass"), 0o755)
        request = "POST / HTTP/1.0\\r\\nX-Tag: a\\r\\nX-Tag: b\\r\\nContent-Length: 20003\\r\\n\\r\\n"
        self.write("client.py", f'{HEAD}import socket\nconnection = socket.create_connection(("n0", 80))\n'
                                f'connection.sendall(b"{request}" + b"x" * 20000 + b"END")\nconnection.recv(100)\n', 0o755)
        event, = self.events('event_kinds = ["request"]', "test", "--serve", "./server.py", "--client", "./client.py", "--seed", 1)
        self.assertEqual((event["request_headers"], event["request_body"]), ({"x-tag": "a, b"}, "x" * 20000 + "END"))
        self.assertIn("cut after 8 KiB", " ".join(self.gyre("check", "store/latest", "--properties", "./own.py", status=2).out.split()))

    def test_a_command_has_properties_and_labels(self):
        check = self.check('assert events[-1]["text"] == "fine", "not fine"', fields='event_kinds, required_labels = ["log"], ["absent"]')
        self.assertIn("never        0  absent", self.gyre("run", "--seed", 1, "--properties", check, "--", "echo", "fine", status=0).out)
        self.assertIn("not fine (own.py:", self.gyre("run", "--seed", 1, "--properties", check, "--", "echo", "bad", status=1).out)

    def test_a_stored_run_with_properties_is_not_valid_without_them(self):
        self.gyre("test", *TICKETS, "--seed", 1, "--properties", "./tickets.py", status=1)
        self.assertIn("--properties ./tickets.py", " ".join(self.gyre("check", "store/latest", status=2).out.split()))
        self.gyre("check", "store/latest/history.jsonl", "--properties", "./tickets.py", status=254)


if __name__ == "__main__":
    unittest.main()
