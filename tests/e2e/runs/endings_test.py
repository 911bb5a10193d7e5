#!/usr/bin/env python3
"""How a run ends when it is made to: Ctrl-C keeps what was seen, and nothing of it remains, even of a killed gyre."""

import os
import signal
import subprocess
import time
import unittest

import runs
from golden import Message

LONG = ("test", "-w", "broadcast", "--seed", "1", "--time-limit", "1000000", "--rate", "50", "--nodes", "n1,n2,n3")
# Without the file $1, this node logs more than a pipe holds and then runs $2. With the file, it never finishes its first step.
GATED_NODE = """#!/bin/bash
if [ -e "$1" ]; then exec -a "$1" bash -c 'while :; do : </dev/null; done'; fi
for line in {1..200}; do printf '%1000s\\n' padding; done >&2
exec "$2"
"""


def processes():
    """Parent of each process that lives, with its start time, so that a process id used again is another process."""
    found = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as file:
                fields = file.read().rpartition(")")[2].split()
        except OSError:
            continue
        if fields[0] != "Z":
            found[(int(pid), fields[19])] = int(fields[1])
    return found


def descendants(root):
    """All processes below `root`, in whatever namespace they are."""
    parents = processes()
    below, fresh = set(), {root}
    while fresh:
        children = {process for process, parent in parents.items() if parent in fresh} - below
        below |= children
        fresh = {pid for pid, _ in children}
    return below


def child_of(pid):
    return next(child for (child, _), parent in processes().items() if parent == pid)


def mounts():
    with open("/proc/mounts", encoding="utf-8") as file:
        return sorted(line for line in file if "gyre" in line)


class Endings(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        # Its own, so that the runs of other tests do not matter here.
        self.temporary = self.path("temporary")
        os.mkdir(self.temporary)

    def spawn(self, *words):
        run = subprocess.Popen([runs.GYRE, *words], cwd=self.scratch, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                               text=True, start_new_session=True, env=dict(os.environ, TMPDIR=self.temporary))
        self.addCleanup(lambda: (run.kill(), run.communicate()))
        return run

    def start(self, *words):
        """Starts a run, and returns it with its processes once the nodes are up. The run must not end by itself."""
        run = self.spawn(*words)
        deadline = time.monotonic() + 30
        while len(descendants(run.pid)) < 6 and time.monotonic() < deadline:
            time.sleep(0.05)
        time.sleep(1)
        made = descendants(run.pid)
        self.assertGreaterEqual(len(made), 6, "three nodes, each a script and a program, and what holds them")
        return run, made

    def assert_gone(self, made):
        deadline = time.monotonic() + 10
        while made & set(processes()) and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(made & set(processes()), set())

    def run_until(self, signal_number):
        before = mounts()
        run, made = self.start(*LONG, "--json", "--bin", runs.node("bad/spawn-wrapper.sh"), "--",
                               runs.built("cpp-broadcast"))
        run.send_signal(signal_number)
        out, err = run.communicate(timeout=60)
        self.assert_gone(made)
        self.assertEqual(mounts(), before)
        self.assertEqual(sorted(os.listdir(self.scratch)), ["store", "temporary"])
        self.assertEqual(os.listdir(self.temporary), [])
        return runs.Done(LONG, run.returncode, out, err)

    def interrupted(self, signal_number):
        done = self.run_until(signal_number)
        self.assertEqual(done.status, 130, str(done))
        self.assertEqual((done.json()["valid"], done.json()["reason"], done.json()["digest"]),
                         ("unknown", "interrupted", None))
        Message("unknown-broadcast-interrupted").assert_in(done.out)
        ops = self.history()
        self.assertGreater(len(ops), 10, "what was seen until then is stored")
        self.assertEqual(done.json()["operations"], sum(op["type"] == "invoke" for op in ops))
        self.assertGreater(len(self.gyre("journal", "store/latest", status=0).out.splitlines()), 100)

    def test_control_c(self):
        self.interrupted(signal.SIGINT)

    def test_sigterm(self):
        self.interrupted(signal.SIGTERM)

    def test_sigterm_in_a_step_without_end(self):
        run, made = self.start("test", "-w", "echo", "--seed", "1", "--nodes", "n1,n2,n3", "--step-wall-limit", "1000",
                               "--bin", "/usr/bin/python3", "--", "-c", "import os\nwhile True: os.getrandom(1)")
        run.send_signal(signal.SIGTERM)
        out, err = run.communicate(timeout=60)
        self.assertEqual(run.returncode, 130, out + err)
        Message("still-running-when-signal").assert_in(out)
        self.assert_gone(made)

    def test_sigkill(self):
        self.assertEqual(self.run_until(signal.SIGKILL).status, -signal.SIGKILL)
        # What it was writing is removed by the next run there, which finds nobody alive who writes it.
        left = os.listdir(self.path("store/broadcast"))
        self.assertTrue(left and all(name.startswith(".partial-") for name in left), left)
        self.gyre("test", "-w", "broadcast", "--time-limit", "1", "--seed", "1", "--bin", runs.built("cpp-broadcast"),
                  status=0)
        self.assertEqual([name for name in os.listdir(self.path("store/broadcast")) if name.startswith(".")], [])

    def test_a_run_in_another_container_is_left_alone(self):
        # Its process ids mean nothing here: most likely nobody has the one that gyre has there.
        inside = ["unshare", "--pid", "--fork", "--mount-proc", "sh", "-c",
                  'echo 30000 >/proc/sys/kernel/ns_last_pid; "$0" "$@"; exit $?']
        if subprocess.run([*inside, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("SKIPPED: no pid namespace can be made here")
        other = subprocess.Popen([*inside, runs.GYRE, *LONG, "--bin", runs.built("cpp-broadcast")], cwd=self.scratch,
                                 text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        place = self.path("store/broadcast")
        while other.poll() is None and not (os.path.isdir(place) and os.listdir(place)):
            time.sleep(0.01)
        try:
            self.gyre("test", "-w", "broadcast", "--time-limit", "1", "--seed", "1", "--bin",
                      runs.built("cpp-broadcast"), status=0)
            left = [name for name in os.listdir(place) if name.startswith(".")]
        finally:
            os.kill(child_of(child_of(other.pid)), signal.SIGINT)
            out, err = other.communicate(timeout=60)
        self.assertEqual(len(left), 1)
        self.assertEqual((other.returncode, err), (130, ""), out)
        Message("everything-store-latest").assert_in(out)

    @runs.long
    def test_control_c_in_a_double_check(self):
        gate = self.path("gate")
        run = self.spawn(*LONG[:6], "1", "--node-count", "1", "--doublecheck", "--log-stderr", "--step-wall-limit", "1000",
                         "--bin", self.write("node.sh", GATED_NODE, 0o755), "--", gate, runs.built("cpp-broadcast"))
        # The first run blocks on the full pipe, so only the second run sees the gate, at any speed of the machine.
        log = (line for line in run.stderr if "padding" in line)
        next(log)
        self.write("gate", "")
        for _ in range(199):
            next(log)
        while not runs.processes_of(gate) and run.poll() is None:
            time.sleep(0.02)
        run.send_signal(signal.SIGINT)
        out, err = run.communicate(timeout=60)
        self.assertEqual(run.returncode, 130, out + err)
        self.assertIn("\nVALID  broadcast\n", out)
        Message("doublecheck-second-run-no").assert_in(out)

    def test_control_c_in_a_sweep(self):
        run, made = self.start("sweep", *LONG[1:3], *LONG[5:], "--seeds", "1-9", "--jobs", "2", "--out", "out.jsonl",
                               "--bin", runs.built("cpp-broadcast"))
        run.send_signal(signal.SIGINT)
        out, err = run.communicate(timeout=60)
        self.assertEqual(run.returncode, 130, out + err)
        self.assertEqual(err, Message("interrupted-summary-covers-seeds"))
        self.assert_gone(made)
        self.assertEqual(os.listdir(self.path("store/broadcast")), [])

    def test_replay(self):
        self.gyre(*LONG[:6], "3", *LONG[7:], "--bin", runs.built("cpp-broadcast"), status=0)
        record = self.read("store/latest/run.json")
        self.write("store/latest/run.json", record.replace('"time-limit":"3"', '"time-limit":"1000000"'))
        for signal_number, status in [(signal.SIGKILL, -signal.SIGKILL), (signal.SIGINT, 130)]:
            with self.subTest(signal_number):
                run, made = self.start("replay", "store/latest")
                self.assertEqual(len(os.listdir(self.temporary)), 1, "what a killed one left is removed by the next")
                run.send_signal(signal_number)
                out, err = run.communicate(timeout=60)
                self.assertEqual(run.returncode, status, out + err)
                self.assert_gone(made)
        self.assertEqual(os.listdir(self.temporary), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
