#!/usr/bin/env python3
"""The serial checker, and errors without faults."""

import json
import os
import shlex
import shutil
import unittest

import runs

GUIDE = f"{runs.ROOT}/docs/guides/your-own-workload"
# Counts in Redis with a read and a write.
COUNTER = """#!/usr/bin/env python3
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

def redis(*words):
    with socket.create_connection(("db", 6379)) as db:
        db.sendall((f"*{len(words)}\\r\\n" + "".join(f"${len(word)}\\r\\n{word}\\r\\n" for word in words)).encode())
        return db.recv(100).split()[-1]

class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        _, f, key = self.path.split("/")
        coins = int(redis("GET", key).replace(b"$-1", b"0"))
        if f != "balance":
            redis("SET", key, str(coins + 1))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"%d" % coins)

ThreadingHTTPServer(("", 8000), Handler).serve_forever()
"""


def flat(text):
    return " ".join(text.split())


class Serial(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for path in f"{runs.HERE}/serial_service.py", f"{runs.HERE}/serial_apps.py", f"{GUIDE}/gyre.py", f"{GUIDE}/coins.py", f"{GUIDE}/wallets.py":
            shutil.copy(path, self.scratch)

    def generated(self, number, flaw, *words, status, options=None):
        workload = f"./serial_service.py workload {number} {shlex.quote(json.dumps(options or {}))}"
        return self.gyre("test", "-w", workload, "--bin", "./serial_service.py", "--node-count", 1, "--time-limit", 6, "--seed", number,
                         *words, "--", "node", number, flaw, status=status)

    def app(self, name, status, *others):
        services = [word for each in ("app", *others) for word in ("--service", f"{each}=./serial_apps.py {each} {name}")]
        return flat(self.gyre("sweep", "-w", f"./serial_apps.py workload {name}", *services, "--time-limit", 3, "--seeds", "1-1",
                              "--doublecheck-ratio", 0, status=status).out)

    def test_a_pass_names_an_operation_that_it_never_overlapped(self):
        self.assertRegex(self.app("forbidden", 0), r"Overlaps: add [1-9]\d*, drop 0 .*Warning: No trial has overlapped drop")

    def test_a_rate_limit_is_awaited_and_quoted(self):
        out = self.app("limit", 0)
        self.assertRegex(out, r"Overlaps: add [1-9]\d* .*accepted after a wait: .*HTTP Error 429")
        self.assertNotIn("Warning", out)

    def test_two_requests_must_not_both_pass_a_limit_for_their_key(self):
        self.assertRegex(self.app("cooldown", 1), "Concurrent add and add .* instead of <refused>")

    def test_the_duration_of_a_request_may_differ(self):
        self.assertRegex(self.app("duration", 0), r"Masked as ids or times: add\.spent, add\.waited")

    def test_an_amount_is_not_a_duration(self):
        for amount in 10, 0.01:
            self.assertIn(f"look.balance is {amount} instead of {2 * amount}", self.app(f"balance-{amount}", 1))

    def test_a_job_that_overtakes_its_operation(self):
        self.assertIn("add races with its own background work", self.app("early-job", 1, "db", "worker"))
        self.app("late-job", 0, "db", "worker")

    def test_an_atomic_service_passes_and_a_split_operation_fails(self):
        for number in range(1, 201 if runs.ALL else 5):
            with self.subTest(number):
                self.generated(number, "none", *(("--nemesis", "kill,pause") if number % 4 < 2 else ()), status=0)
                self.assertEqual(self.generated(number, "split", "--json", status=1).json()["anomaly"], "no-serial-order")

    def test_a_pass_lists_what_it_masked(self):
        self.assertRegex(flat(self.generated(1, "none", "--doublecheck", status=0).out), r"overlap-count [1-9].* masked .*look\.request")

    def test_a_node_that_stops_is_not_valid(self):
        loop = "    for line in sys.stdin:\n"
        stops = loop + '        if random.random() < 0.01: __import__("threading").Event().wait()\n'
        self.write("serial_service.py", self.read("serial_service.py").replace(loop, stops), 0o755)
        self.assertRegex(flat(self.generated(1, "none", status=1).out), r"(first|nodes): \S+ no-recovery: n0 has not read stdin")

    def test_an_error_that_no_serial_order_has(self):
        out = flat(self.generated(1, "error", status=1).out)
        self.assertRegex(out, r"concurrent-error: Concurrent .*no serial order has: .*crash")
        self.assertRegex(out, r"\d+ operations? got an error without any fault. The first was \w+: ")

    def test_a_random_status_is_neither_an_id_nor_a_bug(self):
        done = self.generated(1, "random", status=None)
        self.assertRegex(flat(done.out), r"Equal serial runs differ in look\.luck|look\.luck is .* rare")
        self.assertIn(done.status, (0, 2))
        out = flat(self.generated(1, "random", status=0, options={"ignore": ["luck"]}).out)
        self.assertIn("ignored look.luck", out)
        self.assertNotIn("Warning", out)

    def test_a_workload_that_checks_nothing_is_unknown(self):
        self.assertIn("on other keys have changed an observation: look.", flat(self.generated(1, "shared", status=2).out))
        self.assertIn("No operation changed the result of an observation", flat(self.generated(1, "blind", status=2).out))
        self.assertRegex(flat(self.generated(1, "times", status=2).out), r"apart from ids and times \([^)]*look\.seen")

    def test_a_partial_operation_and_its_exemption(self):
        self.assertIn("neither whole nor absent", flat(self.generated(2, "halves", "--nemesis", "kill", status=1).out))
        done = self.generated(2, "none", "--nemesis", "kill", status=0, options={"exempt": ["op0", "op1", "op2", "fill", "order", "cancel"]})
        self.assertIn("none injected", done.out)

    def test_bad_options(self):
        for options, words, text in (({"observe": []}, (), "needs the operations that read"), ({"wait": "1s"}, (), "a number of seconds"),
                                     ({"mask": []}, (), 'no option "mask"'), ({}, ("--concurrency", 1), "2 or more")):
            self.assertIn(text, flat(self.generated(1, "none", *words, status=254, options=options).err))

    @runs.long
    def test_a_race_is_shrunk_explained_saved_and_fixed(self):
        if not shutil.which("redis-server"):
            self.skipTest("redis-server is not installed")
        self.write("counter.py", COUNTER, 0o755)
        self.write("gyre.toml", '[default]\nservice.db = "redis-server --protected-mode no --hz 1"\nservice.app = "./counter.py"\n'
                                'workload = "./coins.py"\ntime-limit = 1\ntime-budget = 100\n')
        out = self.gyre("sweep", status=1).out
        self.assertRegex(flat(out), r"[AB] GET (\w+) .*counter\.py:\d+.* [AB] GET \1 .* [AB] SET \1 1 .* [AB] SET \1 1 ")
        (name,) = os.listdir(self.path("seeds"))
        self.assertEqual([op["f"] for op in json.loads(self.read(f"seeds/{name}"))["config"]["operations"]], ["serial/race"])
        self.write("counter.py", COUNTER.replace("        if f !=", '        redis("PING")\n        if f !='), 0o755)
        self.assertIn("invalid (no-serial-order)", self.gyre("replay", "seeds", status=4).out)
        self.write("counter.py", COUNTER.replace('redis("SET", key, str(coins + 1))', 'coins = int(redis("INCR", key)[1:])'), 0o755)
        self.gyre("replay", "seeds", "--nearby", 2, status=0)

    def test_the_servers_exception_is_shown_for_any_workload(self):
        self.write("coins.py", self.read("coins.py").replace('"serial"', "None").replace("{op['key']}", "ann"), 0o755)
        self.write("wallets.py", self.read("wallets.py").replace("self.send_error(409)", "raise KeyError(name)"), 0o755)
        out = self.gyre("sweep", "-w", "./coins.py", "--serve", "./wallets.py", "--time-limit", 3, "--seeds", "1-3").out
        self.assertRegex(flat(out), r"error without any fault. The first was spend: RemoteDisconnected.* n0 logged: KeyError: 'ann'")


if __name__ == "__main__":
    unittest.main()
