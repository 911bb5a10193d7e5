#!/usr/bin/env python3
"""Stacks without images: --service, --setup and --supervise, and clients that live through errors."""

import json
import os
import re
import shlex
import shutil
import unittest

import runs

PYTHON = "#!/usr/bin/python3 -BSu\nimport os, select, socket, sys, time\n"
# Echoes on port 7000.
DB = PYTHON + """print("files", [open(name).read() for name in sys.argv[1:]])
time.sleep(0.5)
sockets = [socket.create_server(("", 7000))]
while True:
    for ready in select.select(sockets, [], [])[0]:
        try:
            if ready is sockets[0]:
                sockets.append(ready.accept()[0])
            elif not ready.send(ready.recv(100)):
                raise OSError
        except OSError:
            sockets.remove(ready)
"""
# Prints the round trips of each connection. With an argument, it exits after an error in that way.
WORKER = PYTHON + """while True:
    trips = 0
    try:
        if os.path.exists("broken"):
            raise OSError
        link = socket.create_connection(("db", 7000), timeout=1)
        while link.send(b"x") and link.recv(1):
            trips += 1
            time.sleep(0.2)
    except OSError:
        pass
    print("lost after", trips)
    exec(" ".join(sys.argv[1:]))
    time.sleep(0.2)
"""
WORKLOAD = PYTHON + """import gyre
class Ping(gyre.Workload):
    nodes = ["db"]
    keep_clients = "keep" in sys.argv
    links = []
    def connect(self, node):
        self.link = socket.create_connection((node, 7000), timeout=1)
        self.links.append(self.link)
    def setup(self, node):
        assert "hang" not in sys.argv, "no table"
    def generate(self, draw):
        return {"f": "ping"}
    def invoke(self, node, op):
        if "one" in sys.argv and self.link is not self.links[0]:
            self.connect(node)
        if not (self.link.send(b"x") and self.link.recv(1)):
            raise ConnectionError("closed")
gyre.main(Ping)
"""
KILL = {"at": "1s", "f": "kill", "nodes": ["db"], "for": "1s"}


class Services(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for name, text in ("db.py", DB), ("worker.py", WORKER), ("ping.py", WORKLOAD):
            self.write(name, text, 0o755)
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)

    def run_stack(self, *options, db="", worker="", workload="", fault=None, status=0):
        self.write("faults.jsonl", json.dumps(fault) if fault else "")
        return self.gyre("test", "-w", f"./ping.py {workload}", "--service", f"db=./db.py {db}", "--service", f"worker=./worker.py {worker and shlex.quote(worker)}",
                         "--seed", 1, "--time-limit", 4, "--rate", 10, "--latency", 1, "--faults", "faults.jsonl", *options, status=status)

    def log(self, node):
        path = f"store/latest/node-logs/{node}.log"
        return self.read(path) if os.path.exists(self.path(path)) else ""

    def test_a_worker_starts_after_its_database_and_needs_no_port(self):
        self.write("setup.sh", "#!/bin/sh\nmkdir -m 700 data && od -N8 /dev/urandom >data/id && ln -s data/id link\n", 0o755)
        done = self.run_stack("--setup", "db=./setup.sh", "--supervise", "worker", "--doublecheck", db="link")
        self.assertNotIn("lost", self.log("worker"))
        files = re.search(r"files \['0000000 .*", self.log("db"))[0]
        again = self.gyre(*shlex.split(re.search(r"Run it again: \S+ (.*)", done.out)[1].replace("SCRATCH", self.scratch)), status=0)
        self.assertEqual(again.digest(), done.digest())
        self.run_stack("--setup", "db=./setup.sh", "--seed", 2, db="link")
        self.assertIn(files, self.log("db"))

    def test_mistakes(self):
        for options, text in ((["--setup", "db=sh -c 'echo no disk; exit 3'"], r"--setup db: the command exited with status 3:\s+no disk"),
                              (["--setup", "db=sleep 1000"], "did not exit"), (["--setup", "db=true && ./db.py"], "--files [.]"),
                              (["--setup", "dv=true"], "no node 'dv'"), (["--supervise", "dv"], "no node 'dv'"),
                              (["--service", "db=true"], "Two nodes"), (["--node-count", 2], "remove --node-count")):
            with self.subTest(options):
                self.assertRegex(self.run_stack(*options, status=254).err, text)

    def test_a_setup_that_times_out_stores_the_logs(self):
        logs = re.search(r"All logs: (\S+)", self.run_stack("--init-timeout", 5, workload="hang", status=254).err)[1]
        self.assertIn("no table", self.read(f"{logs}/workload.log"))
        self.assertIn("files", self.read(f"{logs}/db.log"))

    def test_supervision(self):
        supervised = ["--supervise", "worker", "--recover-within", 30]
        for options, code, anomaly in (([], "sys.exit(1)", "exit"), (supervised, "sys.exit(1)", None), (supervised, "os.abort()", "signal"),
                                       (supervised, "os.makedirs('broken', exist_ok=True), sys.exit(1)", "no-recovery")):
            with self.subTest(code=code, options=options):
                done = self.run_stack(*options, "--json", worker=code, fault=KILL, status=1 if anomaly else 0)
                self.assertEqual(done.json()["anomaly"], anomaly)

    def test_an_expected_exit(self):
        allowed = ("--supervise", "worker", "--expected-exit")
        self.run_stack(*allowed, "worker=SIGABRT", worker="os.abort()", fault=KILL, status=0)
        self.run_stack(*allowed, "worker=3", worker="os.abort()", fault=KILL, status=1)
        for value, text in ("worker", "needs a service and a status"), ("db=3", "nothing restarts db"), ("dv=3", "no node 'dv'"):
            self.assertIn(text, self.run_stack(*allowed, value, status=254).err)

    def test_an_expected_exit_before_the_service_is_ready(self):
        for stays, status, reason in ("test -e once", 0, "completed"), ("false", 1, "setup-failed"):
            self.write("app", f"#!/bin/sh\ncd; {stays} || {{ touch once; exit 3; }}\nexec busybox httpd -f -p 8000\n", 0o755)
            done = self.gyre("test", "--serve", "./app", "--supervise", "n0", "--expected-exit", "n0=3", "--json",
                             "--client", "busybox wget -qO- http://n0:8000/once", "--seed", 1, status=status)
            self.assertEqual(done.json()["reason"], reason)

    def test_cuts_interrupt_each_new_connection_later(self):
        self.run_stack(fault={"at": "0s", "f": "start-resets", "nodes": ["worker"], "cuts": [1, 3, 5]})
        self.assertEqual(re.findall(r"lost after (\d+)", self.log("worker"))[1:], ["0", "1", "2"])

    def test_later_cuts_last_as_long_as_the_fault(self):
        self.run_stack(fault={"at": "0s", "f": "start-resets", "nodes": ["worker"], "cuts": [3], "later-cuts": 1})
        self.assertRegex("".join(re.findall(r"lost after (\d+)", self.log("worker"))[1:]), "^10{12,}$")

    def test_a_closed_connection_ends_before_its_first_byte_and_never_reaches_the_server(self):
        self.write("db.py", DB.replace("ready.accept()[0])", "ready.accept()[0]), print('accepted', time.monotonic())"), 0o755)
        self.write("worker.py", PYTHON + """while time.sleep(0.3) is None:
    with socket.create_connection(("db", 7000), timeout=0.1) as link:
        print(link.recv(1) if select.select([link], [], [], 0.1)[0] else "open", time.monotonic())
""", 0o755)
        self.run_stack("--doublecheck", fault={"at": "1.1s", "f": "start-resets", "nodes": ["db"], "closes": True, "for": "2s"})
        closed = [float(time) for time in re.findall(r"b'' (\S+)", self.log("worker"))]
        self.assertGreater(len(closed), 4)
        self.assertRegex(self.log("worker"), r"(?s)open.*b''.*open")
        accepted = [float(time) for time in re.findall(r"accepted (\S+)", self.log("db"))]
        self.assertEqual([time for time in accepted if closed[0] <= time <= closed[-1]], [])

    def test_dns_follows_addresses_and_takes_time(self):
        self.write("worker.py", PYTHON + """query = socket.socket(type=socket.SOCK_DGRAM)
query.connect((open("/etc/resolv.conf").read().split()[1], 53))
while time.sleep(0.3) is None:
    start = time.monotonic()
    query.send(bytes([0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 2, *b"DB", 0, 0, 1, 0, 1]))
    response = query.recv(512)
    if response[3] & 15 == 0:
        print("asked", socket.inet_ntoa(response[-4:]), round(time.monotonic() - start))
        try:
            print("resolved", socket.gethostbyname("db"), round(time.monotonic() - start))
        except OSError:
            pass
""", 0o755)
        self.run_stack("--doublecheck", fault={"at": "0.1s", "f": "start-resets", "nodes": ["db"], "lookup": "1s", "for": "3s"})
        self.assertRegex(self.log("worker"), r"(?s)asked 10.0.0.1 1\n[^\n]*resolved 10.0.0.1 2\n.*resolved 10.0.0.1 0\n")
        self.run_stack(fault={"at": "1s", "f": "remove", "nodes": ["db"], "for": "0.5s"})
        self.assertRegex(self.log("worker"), r"(?s)asked 10.0.0.1 0.*asked 10.0.0.4 0")

    def test_idle_clients_begin_no_operation(self):
        self.run_stack(fault={"at": "1s", "f": "pause", "clients": True, "for": "1.5s"})
        events = "".join({"pause": "(", "resume": ")"}.get(op["f"], "x" * (op["type"] == "invoke")) for op in self.history())
        self.assertRegex(events, r"^x+\(+\)+x+")
        self.assertNotIn("lost", self.log("worker"))

    def test_a_service_hangs_up_only_if_the_fault_names_it(self):
        for more in {}, {"from": ["worker"]}:
            self.run_stack(fault={"at": "0s", "f": "start-hang-ups", "nodes": ["db"], **more})
            self.assertEqual("lost" in self.log("worker"), bool(more))

    def test_a_client_test_hangs_up(self):
        self.write("faults.jsonl", '{"at": "0s", "f": "start-hang-ups", "nodes": ["db"]}')
        done = self.gyre("test", "--service", "db=./db.py", "--client", "./worker.py 'sys.exit(1)'", "--faults", "faults.jsonl", "--seed", 1, status=1)
        self.assertIn("lost after", done.out)

    def test_only_a_kept_client_shows_that_it_is_stuck(self):
        self.assertIn("clients were replaced", self.run_stack(fault=KILL).out)
        self.assertIn("did not recover", self.run_stack(fault=KILL, workload="keep", status=1).out)
        self.assertIn("Client c1 did not recover", self.run_stack(fault=KILL, workload="keep one", status=1).out)


if __name__ == "__main__":
    unittest.main()
