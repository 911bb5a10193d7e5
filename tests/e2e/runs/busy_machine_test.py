#!/usr/bin/env python3
"""Other processes of the machine, and the real time that a run takes, change nothing in it."""

import concurrent.futures
import fcntl
import json
import os
import platform
import random
import signal
import subprocess
import sys
import time
import unittest

import runs

LOOKS = """#!/usr/bin/env python3
import os, sys
os.mkdir("folder")
assert len({os.stat("folder/../" * 20 + "folder").st_ino for _ in range(5000)}) == 1
os.execv(sys.argv[1], sys.argv[1:])
"""
RENAMES = "import os\nos.mkdir('a')\nwhile True: os.rename('a', 'b'); os.rename('b', 'a')"

# One node does not receive from another, so their handshakes stay half open. Some of these complete late, and the others meet a
# restarted node that connects from the same ports.
HALF_OPEN_FAULTS = """\
{"at": "0.1s", "f": "start-partition", "grudge": {"n1": ["n0"], "n2": ["n1"]}}
{"at": "1.5s", "f": "kill", "nodes": ["n1"]}
{"at": "1.7s", "f": "start", "files": "kept"}
{"at": "2.5s", "f": "stop-partition"}
{"at": "2.6s", "f": "start-partition", "grudge": {"n0": ["n1", "n2"]}}
{"at": "3.5s", "f": "kill", "nodes": ["n2"]}
{"at": "3.7s", "f": "stop-partition"}
{"at": "3.7s", "f": "start", "files": "kept"}
"""


class BusyMachine(runs.RunsTestCase):
    @runs.long
    def test_a_search_with_little_cpu_says_so(self):
        core = str(min(os.sched_getaffinity(0)))
        for _ in range(4):
            rival = subprocess.Popen(["taskset", "-c", core, "sh", "-c", "while :; do :; done"])
            self.addCleanup(rival.wait)
            self.addCleanup(rival.kill)
        words = ["sweep", "-w", "echo", "--bin", runs.built("cpp-echo"), "--time-limit", "1", "--time-budget", "3"]
        done = subprocess.run(["taskset", "-c", core, runs.GYRE, *words], cwd=self.scratch, capture_output=True, text=True, check=True)
        self.assertRegex(done.stdout, r"The machine was busy: each run got \d\d?% of a core")

    def stalled_run(self, name: str, stalls: dict[int, float]) -> tuple[list[str], str, str]:
        """The nodes' log and both digests of a run that is stopped for so many seconds after these lines of the log.

        A stall after a line that a node has seen is at the end of that step. One after the padding is anywhere in the next steps."""
        words = [runs.GYRE, "test", "-w", "echo", "--bin", os.path.join(runs.HERE, "half_open.py"), "--node-count", "3", "--seed", "1",
                 "--time-limit", "5", "--rate", "1", "--latency", "20", "--faults", self.path("faults.jsonl"), "--log-stderr",
                 "--step-wall-limit", "300"]
        os.mkdir(self.path(name))
        log = []
        with subprocess.Popen(words, cwd=self.path(name), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as gyre:
            fcntl.fcntl(gyre.stdout, fcntl.F_SETPIPE_SZ, 4096)
            for line in gyre.stdout:
                self.assertNotIn("Traceback", line)
                if ": seen " not in line and ": padding " not in line:
                    continue
                log.append(line.rstrip(".\n"))
                if len(log) in stalls:
                    gyre.send_signal(signal.SIGSTOP)
                    time.sleep(stalls[len(log)])
                    gyre.send_signal(signal.SIGCONT)
        self.assertEqual(gyre.returncode, 0)
        result = json.loads(self.read(f"{name}/store/latest/run.json"))["result"]
        self.assertEqual(result["grade"], "exact")
        return log, result["digest"], result["call_digest"]

    def compare_stalled_runs(self, count: int, seconds: tuple[float, ...]) -> None:
        self.write("faults.jsonl", HALF_OPEN_FAULTS)
        expected = self.stalled_run("plain", {})
        lines = len(expected[0])
        self.assertGreater(lines, 120)
        # Each run has its longest stall in another part of the faults' time. The last one is also stalled when n1 has restarted.
        plans = []
        for number in range(count):
            draw = random.Random(number)
            plans.append({draw.randrange(1, lines): stall for stall in seconds[1:]})
            plans[-1][int((number + draw.random()) / count * lines * 0.7) + 1] = seconds[0]
        restart = max(index for index, line in enumerate(expected[0]) if "n1: seen" in line and "accepts at once" in line)
        plans[-1][restart + 1] = 1.3
        with concurrent.futures.ThreadPoolExecutor(count) as pool:
            for plan, found in zip(plans, pool.map(self.stalled_run, map(str, range(count)), plans)):
                with self.subTest(stalls=plan):
                    self.assertEqual(found, expected)

    @runs.long
    def test_stalls_under_kills_and_partitions(self) -> None:
        # The kernel repeats a handshake after 1 s, and for the second time after 3 s at the latest.
        self.compare_stalled_runs(4, (3.5, 1.2, 0.3))

    @runs.wide
    def test_many_long_stalls(self) -> None:
        self.compare_stalled_runs(16, (65, 8, 3.3, 3.3, 1.2, 1.2, 0.3))

    @runs.long
    def test_stalls_during_computations_and_terminal_input(self) -> None:
        guests = ["busy_child", "cpu_time", "poll_busy_shared", "poll_ignored_signal", "returns_at_once", "signal_group",
                  "socket_readback", "tcp_reuseport", "terminal"]
        loops = ["sh -c 'while :; do : < /dev/null; done'"]
        if platform.machine() == "x86_64":
            guests += ["spin_locks"]
            with self.subTest("Go"):
                runs.built("../guests/lang/go_busy")
                guests += ["lang/go_busy"]
            loops += ["bash -c 'while :; do i=$((i + 1)); done'", "python3 -c 'for i in range(10**12): pass'"]
        script = " && ".join([f'"$0/{guest}"' for guest in guests] + [f"{{ timeout 0.02 {loop}; [ $? = 124 ]; }}" for loop in loops])

        def run(stalls: list[float]) -> tuple[str, list[str]]:
            words = [runs.GYRE, "run", "--seed", "1", "--late", "0", "--date", "2031-01-01", "--time-limit", "10000", "--json",
                     "--step-wall-limit", "300", "--", "sh", "-c", script, os.path.normpath(f"{runs.BUILT}/../guests")]
            with subprocess.Popen(words, cwd=self.scratch, stdout=subprocess.PIPE, text=True) as gyre:
                for stall in stalls:
                    time.sleep(0.04)
                    gyre.send_signal(signal.SIGSTOP)
                    time.sleep(stall)
                    gyre.send_signal(signal.SIGCONT)
                printed, result = gyre.stdout.read().rstrip().rsplit("\n", 1)
            self.assertEqual(gyre.returncode, 0, printed)
            return printed, [json.loads(result)[field] for field in ("grade", "digest", "call_digest")]

        expected = run([])
        self.assertEqual(expected[1][0], "exact")
        self.assertEqual(run([0.3 if number % 16 == 15 else 0.02 for number in range(128)]), expected)

    @runs.long
    def test_paths_with_two_dots_while_another_process_renames(self) -> None:
        with subprocess.Popen([sys.executable, "-c", RENAMES], cwd=self.scratch) as other:
            try:
                self.gyre("test", "-w", "echo", "--bin", self.write("looks.py", LOOKS, 0o755), "--node-count", "1", "--seed", "1",
                          "--time-limit", "1", "--step-wall-limit", "100", "--doublecheck", "--", runs.built("cpp-echo"), status=0)
            finally:
                other.kill()


if __name__ == "__main__":
    unittest.main(verbosity=2)
