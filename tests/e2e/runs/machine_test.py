#!/usr/bin/env python3
"""`gyre run`: the machine that a seed draws, and explanations that name its properties."""

import base64
import csv
import json
import re
import subprocess
import unittest
from pathlib import Path

import runs

PROBES = Path(runs.ROOT) / "tests/platform/machine"
LIMITS = Path(runs.ROOT) / "docs/limits.md"
DATE = ("--date", "2031-05-17T12:00+")
OPTIONS = ("--jobs", 1, "--time-budget", 600)
PYTHON = ("--", "/usr/bin/python3", "-BS")

LISTING = """import os, tempfile
folder = tempfile.mkdtemp()
for name in "abc":
    open(f"{folder}/{name}", "w").close()
assert os.listdir(folder)[0] != "b"
"""
TWO_STAMPS = """import time
first = time.time_ns() // 10**6
sorted(range(1500), key=str)
second = time.time_ns() // 10**6
assert second - first != 1
"""
NO_CARRY = "import time\nassert time.gmtime().tm_sec + 10 < 60\n"
ROTATION = """import os
def new_log():
    with open("/tmp/log", "w") as file:
        os.unlink("/tmp/log")
        return os.fstat(file.fileno()).st_ino
assert new_log() != new_log()
"""
REAPED_AT_EOF = """import os
near, far = os.pipe()
if os.fork() == 0:
    os._exit(0)
os.close(far)
os.read(near, 1)
assert os.waitpid(-1, os.WNOHANG)[0] != 0
"""
HALF_A_REPLY = """import socket
listener = socket.create_server(("127.0.0.1", 0))
client = socket.create_connection(listener.getsockname())
server, _ = listener.accept()
for _ in range(3):
    client.send(b"ask")
    server.recv(9)
    server.send(b"head")
    server.send(b"body")
    assert client.recv(9) == b"headbody"
"""
WHOLE_REPLIES = """import socket, time
listener = socket.create_server(("127.0.0.1", 0))
for case in "first-round", "no-delay", "waits", "answers", "closes":
    client = socket.create_connection(listener.getsockname())
    server, _ = listener.accept()
    server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, case == "no-delay")
    for _ in range(0 if case == "first-round" else 3):
        server.send(b"ping")
        client.send(client.recv(9))
        server.recv(9)
    server.send(b"head")
    if case == "answers":
        client.send(b"ok")
    server.send(b"body")
    if case == "closes":
        server.close()
    if case == "waits":
        time.sleep(0.5)
    assert client.recv(9) == b"headbody", case
"""
# As nginx and tokio do, it takes a short read for the end of the data, and waits for the next edge.
EDGE_READER = """import select, socket
listener = socket.create_server(("127.0.0.1", 0))
client = socket.create_connection(listener.getsockname())
server, _ = listener.accept()
poll, reads = select.epoll(), 0
poll.register(client, select.EPOLLIN | select.EPOLLET)
for _ in range(3):
    client.send(b"ask")
    server.recv(9)
    server.send(b"head")
    server.send(b"body")
    reply = b""
    while reply != b"headbody":
        assert poll.poll(1)
        reply, reads = reply + client.recv(9), reads + 1
print("reads:", reads)
"""
RATE = """import time
start = time.monotonic()
sum(range(3_000_000))
print(3_000_000 // int((time.monotonic() - start) * 1000), "items per ms")
"""
SLOWER_THREAD = """import lzma, threading, time
listening = threading.Event()
threading.Thread(target=lambda: time.sleep(0.0005) or listening.set()).start()
lzma.compress(bytes(range(256)) * 2000)
with open("archive", "wb") as file:
    file.write(b"x")
assert listening.is_set()
"""
SURROUNDINGS = "import os, time\nprint('@', time.strftime('%H:%M', time.gmtime()), os.cpu_count(), os.getpid())\n"
COMPILED = """const fs = require("fs"), folder = fs.mkdtempSync("/tmp/");
for (const name of "abc") fs.writeFileSync(`${folder}/${name}`, "");
if (fs.opendirSync(folder).readSync().name === "b") throw new Error("another order");
//# sourceMappingURL=data:application/json;base64,"""


class NativeOutcomes(runs.RunsTestCase):
    """outcomes.tsv lists what the probes print on Linux. Seeds must print all that and nothing else, or limits.md must name the source."""

    def check(self, probe, *command):
        with (PROBES / "outcomes.tsv").open(encoding="utf-8") as file:
            rows = [row for row in csv.reader(file, delimiter="\t") if row[0] == probe]
        limits = LIMITS.read_text(encoding="utf-8")
        missing = {(row[1], outcome) for row in rows for outcome in row[2].split() if f"| `{row[1]}` |" not in limits}
        self.assertTrue(missing)
        allowed = missing | {(row[1], outcome) for row in rows for outcome in "".join(row[3:4]).split()}
        seen = set()
        for seed in range(1, 101):
            seen |= set(re.findall(r"(?m)^@(\w+) (\S+)$", self.gyre("run", *DATE, "--seed", seed, *command, status=0).out))
            if missing <= seen and seed >= 9:  # each property has varied by then
                break
        self.assertEqual(sorted(missing - seen), [])
        self.assertEqual(sorted(each for each in seen - allowed if f"`{each[0]}`" not in limits), [])

    @runs.long
    def test_c(self):
        subprocess.run(["cc", "-O2", "-g", "-w", "-pthread", PROBES / "probe.c", "-o", self.path("probe")], check=True)
        for group in ("machine", "clock", "streams", "threads"):
            with self.subTest(group):
                self.check(group, "--", "./probe", group)

    @runs.long
    def test_python(self):
        self.check("python", *PYTHON, self.write("probe.py", (PROBES / "probe.py").read_text(encoding="utf-8")))

    @runs.wide
    def test_node_js(self):
        self.check("node", "--", "node", self.write("probe.js", (PROBES / "probe.js").read_text(encoding="utf-8")))

    @runs.languages
    def test_go(self):
        subprocess.run(["go", "build", "-o", self.path("probe"), PROBES / "probe.go"], check=True)
        self.check("go", "--", "./probe")


class Explanations(runs.RunsTestCase):
    def explain(self, *command, status=1):
        """Returns the report on one line, and pauses.json."""
        report = self.gyre("run", *DATE, *OPTIONS, "--seeds", "1-60", *command, status=status).out
        return " ".join(report.split()), json.loads(self.read("store/latest/pauses.json"))

    def check(self, program, name, sentence):
        self.write("case.py", program)
        report, cause = self.explain(*PYTHON, "case.py")
        self.assertRegex(report, sentence)
        self.assertEqual({use["property"] for use in cause["machine"]}, {name})
        self.assertIn("AssertionError", self.gyre("replay", status=1).out)

    def test_a_listing_has_its_line(self):
        self.check(LISTING, "listing", r"fails when a directory listing at case\.py:5 has another order")

    @runs.long
    def test_a_millisecond_begins_between_two_lines(self):
        self.check(TWO_STAMPS, "millisecond", r"fails when a millisecond begins between .*\b2 and .*\b4\b")

    @runs.long
    def test_the_start_time(self):
        self.check(NO_CARRY, "start-time", r"fails when the command starts at \d\d:\d\d:5\d")

    @runs.long
    def test_a_reused_inode(self):
        self.check(ROTATION, "inode-reuse", r"fails when a new file at case\.py:\d gets the inode number of a deleted file")

    def test_a_small_write_is_held_back(self):
        self.check(HALF_A_REPLY, "held-write", r"fails when a read at case\.py:10 gets only the first of several small writes")

    def test_no_write_is_held_back_that_linux_sends(self):
        self.write("case.py", WHOLE_REPLIES)
        subprocess.run([*PYTHON[1:], self.path("case.py")], check=True)
        self.gyre("run", *DATE, *OPTIONS, "--seeds", "2-5", *PYTHON, "case.py", status=0)

    def test_a_held_write_wakes_an_edge_triggered_reader(self):
        self.write("case.py", EDGE_READER)
        outputs = [self.gyre("run", *DATE, "--seed", seed, *PYTHON, "case.py", status=0).out for seed in (2, 3)]
        self.assertEqual({re.search(r"reads: (\d+)", output)[1] for output in outputs}, {"3", "5"})

    @runs.long
    def test_an_exit_that_takes_time(self):
        self.check(REAPED_AT_EOF, "exit-time", r"fails when a process that exits or is killed at case\.py:4 can be reaped only")

    @runs.languages
    def test_lines_go_through_an_inline_source_map(self):
        # The three compiled lines are lines 1, 6 and 11 of the source.
        source_map = json.dumps({"version": 3, "sources": ["case.js"], "mappings": "AAAA;AAKA;AAKA"})
        self.write("case.js", COMPILED + base64.b64encode(source_map.encode()).decode() + "\n")
        self.assertIn("a directory listing at case.js:11 has", self.explain("--", "node", "case.js")[0])

    def test_a_failure_that_needs_work_to_take_no_time_is_unknown(self):
        self.write("case.py", RATE)
        self.assertEqual(self.explain(*PYTHON, "case.py", status=2)[1]["kind"], "virtual-time")

    @runs.long
    def test_the_simulation_is_not_blamed_if_a_seed_passes(self):
        self.write("case.py", SLOWER_THREAD)
        self.assertEqual(self.explain(*PYTHON, "case.py")[1]["kind"], "plain-order")

    def test_a_failure_with_real_time_too_is_permanent(self):
        self.assertEqual(self.explain(*PYTHON, "-c", "assert False")[1]["kind"], "always")


class Options(runs.RunsTestCase):
    def values(self, *options):
        """Returns the sets of start minutes, CPU counts and pids in nine seeds."""
        outputs = [self.gyre("run", "--seed", seed, *options, *PYTHON, "-c", SURROUNDINGS, status=0).out for seed in range(1, 10)]
        return [set(column) for column in zip(*(re.search(r"(?m)^@ (.*)", out)[1].split() for out in outputs))]

    @runs.long
    def test_an_explicit_date_and_cpu_count_are_kept(self):
        minutes, cpus, pids = self.values("--date", "2031-05-17T12:00", "--cpus", 2)
        self.assertEqual((minutes, cpus), ({"12:00"}, {"2"}))
        self.assertGreater(len(pids), 1)

    @runs.long
    def test_late_0_keeps_the_plain_machine(self):
        self.assertEqual(self.values(*DATE, "--late", 0), [{"12:00"}, {"2"}, {"2"}])


if __name__ == "__main__":
    unittest.main()
