#!/usr/bin/env python3
"""A sweep reaches bugs first: it lists the failures that need an optional fault last, and only warns of a reply's form."""

import json
import os
import re
import shutil
import unittest

import runs
from services_test import PYTHON, WORKLOAD

# Each argument adds an assumption, or a bug.
DB = PYTHON + """if "init" in sys.argv and not os.path.isdir("data"):
    os.mkdir("data")
    for table in range(20):
        open(f"data/{table}", "w").close()
assert "init" not in sys.argv or os.path.exists("data/19"), "a table is missing"
if "lock" in sys.argv:
    import signal
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(os.rmdir("lock")))
    os.abort() if os.path.exists("lock") else os.mkdir("lock")
sockets, started = [socket.create_server(("", 7000))], time.time()
while True:
    for ready in select.select(sockets, [], [])[0]:
        assert "expiry" not in sys.argv or time.time() < started + 7200, "the record has expired"
        try:
            if ready is sockets[0]:
                sockets.append(ready.accept()[0])
            elif not ready.send(ready.recv(100)):
                raise OSError
        except OSError:
            sockets.remove(ready)
"""
WORKER = PYTHON + """address = socket.gethostbyname("db")
while time.sleep(0.5) is None:
    try:
        assert "address" not in sys.argv or socket.gethostbyname("db") == address, "db has moved"
    except OSError:
        pass
"""
TEST = """[default]
service.db = "./db.py {db}"
service.worker = "./worker.py {worker}"
workload = "./ping.py"
fault-targets = "db"
time-limit = 4
rate = 5
latency = 1
doublecheck-ratio = 0
shrink-budget = 0.5
seeds = "1-10"
nemesis = ["kill", "clock", "replace"]
"""
# Replies to every third echo as its argument says.
ECHO = """#!/usr/bin/python3 -BSu
import json, sys
for count, line in enumerate(sys.stdin):
    request = json.loads(line)
    body = {**request["body"], "type": request["body"]["type"] + "_ok"} if count % 3 < 2 else json.loads(sys.argv[1])
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": {**body, "in_reply_to": request["body"]["msg_id"]}}))
"""


class Assumptions(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for name, text in ("db.py", DB), ("worker.py", WORKER), ("ping.py", WORKLOAD):
            self.write(name, text, 0o755)
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)

    def sweep(self, *words, status):
        done = self.gyre("sweep", *words, "--out", "seeds.jsonl", "--json", status=status)
        return done, [json.loads(line) for line in self.read("seeds.jsonl").splitlines()]

    def test_each_is_listed_and_goes_away_with_its_line(self):
        test = TEST.format(db="init expiry", worker="address")
        self.write("gyre.toml", test)
        done, seeds = self.sweep(status=1)
        self.assertEqual([len(seeds), seeds[0]["valid"], done.json()["seed_file"]], [10, True, None])
        self.assertFalse(os.path.exists(self.path("seeds")))
        assumed = {(each["fault"], each["node"]) for failure in done.json()["failures"] for each in failure["assumes"]}
        self.assertEqual(assumed, {("clock", "db"), ("replace", "db"), ("start-crash", "db")})
        self.assertIn("The system assumes that db keeps its address.", done.out)
        self.assertRegex(done.out, r"the clock of db does not jump by [\d.]+ (h|days|years)\.")
        lines = re.findall(r"(?m)^    ([\w-]+ = .*)", done.out.rpartition("If that is acceptable")[2])
        self.assertEqual(lines, ["largest-jump = 3600", 'start-crash = "none"', 'nemesis = ["clock", "kill"]'])
        self.write("gyre.toml", test.rpartition("nemesis")[0] + "\n".join(lines))
        self.sweep(status=0)

    @runs.long
    def test_a_later_bug_is_saved_and_comes_first(self):
        self.write("gyre.toml", TEST.format(db="lock", worker="address").replace('"clock", ', ""))
        done, seeds = self.sweep("--seeds", "2-10", "--start-crash", "none", status=1)
        self.assertEqual([(run["anomaly"], "assumes" in run) for run in (seeds[0], seeds[-1])], [("exit", True), ("signal", False)])
        self.assertRegex(done.out, r"(?s)Saved as seeds/signal-.*The system assumes that db keeps its address")

    def test_a_bug_is_not_blamed_on_an_optional_fault(self):
        self.write("gyre.toml", TEST.format(db="", worker=""))
        self.write("worker.py", PYTHON + "time.sleep(3)\nsys.exit(1)\n", 0o755)
        done, seeds = self.sweep("default", "--seeds", "3-3", "--start-crash", "kill:db:1", status=1)
        self.assertNotIn("assumes", seeds[0])
        self.assertNotIn("assumes that", done.out)


class Form(runs.RunsTestCase):
    def test_a_malformed_reply_is_one_warning(self):
        self.write("echo.py", ECHO, 0o755)
        for reply in {"type": "error", "reason": "busy"}, {"type": "error", "code": "11"}, {"type": "echo_ok", "text": "busy"}:
            with self.subTest(reply):
                done = self.gyre("sweep", "-w", "echo", "--bin", "./echo.py", "--node-count", 1, "--time-limit", 1, "--seeds", "1-2", "--",
                                 json.dumps(reply), status=0)
                self.assertEqual("".join(done.out.split()).count(json.dumps(reply).replace(" ", "")[:-1]), 1, done.out)


if __name__ == "__main__":
    unittest.main()
