#!/usr/bin/env python3
"""Faults add up, and each ends alone: those that a test requests, and those with an id or a duration in a file."""

import json
import unittest

import runs
from recovery_test import lines

SERVER = """#!/usr/bin/python3 -BS
import os, signal, socket, threading, time
signal.signal(signal.SIGTERM, lambda *_: (time.sleep(2), os._exit(0)))
def serve(connection):
    with connection:
        connection.sendall(b"x" * 1000000 if connection.recv(9) == b"big" else repr(time.time()).encode())
listener = socket.create_server(("", 7000), reuse_port=True)
while True:
    threading.Thread(target=serve, args=(listener.accept()[0],)).start()
"""
CLIENT = """#!/usr/bin/python3 -BS
import os, socket, subprocess, time
start = time.monotonic()
def fault(text):
    subprocess.run([os.environ["GYRE_FAULT"], text], check=True)
def until(seconds):
    time.sleep(max(0, start + seconds - time.monotonic()))
def send(node, request=b"time", timeout=0.4):
    connection = socket.create_connection((node, 7000), timeout)
    connection.sendall(request)
    return connection
def ahead(node):
    return round(float(send(node).recv(99)) - time.time())
def latency(node):
    before = time.monotonic()
    send(node, timeout=9).recv(99)
    return time.monotonic() - before
def up():
    def responds(node):
        try:
            return send(node).recv(99)
        except OSError:
            return False
    return " ".join(filter(responds, ["n0", "n1"]))
"""


def cut(node, **more):
    return {"f": "start-partition", "grudge": {node: ["test"]}, **more}


class Overlap(runs.RunsTestCase):
    def check(self, script, faults=(), status=0):
        self.write("server.py", SERVER, 0o755)
        self.write("client.py", CLIENT + script, 0o755)
        self.write("faults", lines(faults))
        return self.gyre("test", "--serve", "./server.py", "--node-count", 2, "--client", "./client.py", "--seed", 1,
                         "--time-limit", 20, "--doublecheck", *(("--faults", "faults") if faults else ()), status=status)

    @runs.long
    def test_requests_add_up_until_heal(self):
        for verb in "partition", "kill", "pause", "hold":
            with self.subTest(verb):
                self.check(f"fault('{verb} n0'); fault('{verb} n1'); assert up() == ''\n"
                           "fault('heal'); time.sleep(1); assert up() == 'n0 n1'")

    def test_lags_of_one_link_add_up(self):
        self.check("fault('lag 500ms n0'); one = latency('n0'); fault('lag 300ms n1'); assert abs(latency('n0') - one) < 0.1\n"
                   "fault('lag 500ms n0'); assert latency('n0') > one + 0.9")

    def test_a_later_stop_does_not_cancel_a_restart(self):
        self.check("fault('stop n0'); fault('heal'); fault('stop n1'); time.sleep(9); assert up() == 'n0'")

    @runs.long
    def test_heal_releases_queued_bytes(self):
        for limit in {"bytes-per-second": 5000}, {"hold": True}, {"by": "100s"}:
            with self.subTest(limit):
                lag = json.dumps({"f": "start-lag", "nodes": ["n0"], "way": "out-of", **limit})
                self.check(f"c = socket.create_connection(('n0', 7000), 5); fault('{lag}'); c.send(b'big'); time.sleep(0.5)\n"
                           "fault('heal'); assert len(c.makefile('rb').read()) == 1000000; assert time.monotonic() < start + 5")

    def test_a_request_ends_alone_by_its_id(self):
        first, second, end = cut("n0", **{"fault-id": "a"}), cut("n1"), {"f": "stop-partition", "fault-id": "a"}
        self.check("; ".join(f"fault('{json.dumps(each)}')" for each in (first, second, end)) + "; assert up() == 'n0'")

    @runs.long
    def test_faults_with_a_duration_end_alone(self):
        script = "".join(f"until({at}); assert up() == {expected!r}, ({at}, up())\n"
                         for at, expected in ((1.2, "n1"), (3.2, ""), (6, ""), (9, "n0"), (13, "n0 n1")))
        for f in "start-partition", "kill", "pause", "power-off":
            with self.subTest(f):
                target = cut if f == "start-partition" else lambda node, f=f: {"f": f, "nodes": [node]}
                self.check(script, [{"at": "1s", **target("n0"), "for": "4s"}, {"at": "2s", **target("n0"), "for": "6s"},
                                    {"at": "3s", **target("n1"), "for": "9s"}])

    def test_an_end_restores_the_level_of_an_earlier_fault(self):
        def jump(at, by, duration):
            return {"at": at, "f": "skew-clock", "clocks": {"n0": {"jump": by}}, "for": duration}
        self.check("for at, by in (2, 100), (4, 700), (6, 100), (9, 0): until(at); assert ahead('n0') == by, at",
                   [jump("1s", "100s", "7s"), jump("3s", "700s", "2s")])

    def test_a_partition_without_an_id_replaces_the_one_before(self):
        self.check("until(3); assert up() == 'n0'", [{"at": "1s", **cut("n0")}, {"at": "2s", **cut("n1")}])

    @runs.long
    def test_shrink_removes_a_fault_with_its_end(self):
        self.check("until(4); assert 'n1' in up()", [{"at": "1s", **cut("n0"), "for": "9s"}, {"at": "2s", **cut("n1"), "for": "5s"}], 1)
        self.gyre("shrink", "--jobs", 1, status=1)
        faults = json.loads(self.read("store/latest/run.json"))["config"]["faults"]
        self.assertEqual([(fault["f"], fault["fault-id"]) for fault in faults], [("start-partition", "#3"), ("stop-partition", "#3")])

    def test_clock_and_reset_faults_reach_the_test(self):
        self.check("c = socket.create_connection(('n0', 7000)); until(2); assert ahead('n1') == -60\n"
                   "try: c.recv(1); raise SystemExit('no reset')\nexcept ConnectionResetError: pass",
                   [{"at": "1s", "f": "skew-clock", "clocks": {"test": {"jump": "60s"}}},
                    {"at": "1s", "f": "start-resets", "nodes": ["test"]}])

    def test_bad_ids_and_durations_are_rejected(self):
        for faults, expected in [([{"at": "1s", **cut("n0")}, {"at": "2s", "f": "stop-partition", "fault-id": "a"}], "fault-id"),
                                 ([{"at": "1s", **cut("n0"), "for": 5}], "no unit"),
                                 ([{"at": "1s", "f": "resume", "for": "5s"}], "start of a fault")]:
            self.assertIn(expected, self.check("", faults, status=254).err)


if __name__ == "__main__":
    unittest.main()
