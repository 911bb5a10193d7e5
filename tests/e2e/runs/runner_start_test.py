#!/usr/bin/env python3
"""`gyre run`: the start of a test runner that seeds share, and the total that pauses may add up to."""

import collections
import json
import os
import subprocess
import unittest

import runs

OPTIONS = ("--date", "2031-05-17", "--jobs", 1, "--time-budget", 600)
PYTHON = ("--", "/usr/bin/python3", "-BS")
# It fails if it is paused.
RUNNER = """import os, time
begun = time.monotonic()
for _ in range(1200):
    os.stat(".")
assert time.monotonic() - begun < 0.005, "the runner was paused"
import helper, case
"""
RACE = """import threading, time
done = []
threading.Thread(target=lambda: (time.sleep(0.001), done.append(1))).start()
time.sleep(0.02)
assert done, "too late"
"""
JAVASCRIPT_RUNNER = """for (let i = 0; i < 1200; i++) require("fs").statSync(".");
require("./case.js");
"""
TIMERS = """let first = false;
setTimeout(() => require("fs").stat(".", () => { first = true; }), 5);
setTimeout(() => { if (!first) throw new Error("too late"); }, 30);
"""
# Go seeds its map order with these bytes.
FIRST_RANDOM_BYTE = """#include <sys/auxv.h>
int main(void) { return *(unsigned char *)getauxval(AT_RANDOM) % 4 == 0; }
"""
# Two processes and two threads have 60 short steps between them. The steps take 0.06 s without pauses.
MANY_STEPS = """import os, sys, threading, time
def work():
    for _ in range(20):
        time.sleep(0.001)
begun = time.monotonic()
if os.fork() == 0:
    work()
    os._exit(0)
os.wait()
for _ in range(2):
    thread = threading.Thread(target=work)
    thread.start()
    thread.join()
assert time.monotonic() - begun < 0.06 + float(sys.argv[1]), "too slow"
"""
# Only one of 20 tests trusts a sleep, and another timer divides that sleep.
ONE_SLEEP = """import threading, time
def work(done):
    for _ in range(10):
        time.sleep(0)
    done.append(1)
for test in range(20):
    done = []
    thread = threading.Thread(target=work, args=(done,))
    thread.start()
    if test == 13:
        time.sleep(0.01)
        time.sleep(0.15)
        assert done, "too late"
    thread.join()
    time.sleep(0.003)
"""


@unittest.skipUnless(runs.has_snapshots(), "needs snapshots")
class RunnerStart(runs.RunsTestCase):
    def search(self, seeds, *command, status):
        """Returns the result, and how often a snapshot was saved and inherited."""
        self.write("copies", "")
        env = {"PATH": os.environ["PATH"], "GYRE_TEST_COPY_LOG": self.path("copies"), **runs.PROBES}
        result = self.gyre("run", *OPTIONS, "--seeds", seeds, *command, status=status, env=env)
        return result, collections.Counter(line.split(maxsplit=1)[1] for line in self.read("copies").splitlines())

    def write_suite(self, case):
        self.write("runner.py", RUNNER)
        self.write("helper.py", "")
        self.write("case.py", case)

    def test_a_block_of_seeds_starts_the_runner_once_and_does_not_pause_it(self):
        self.write_suite("import time\ntime.sleep(0.01)\n")
        _, copies = self.search("2-11", *PYTHON, "runner.py", status=0)
        self.assertEqual(copies, {"saved": 2, "inherited": 10})

    def test_a_stored_failure_still_has_its_pause_after_an_import_is_removed(self):
        self.write_suite(RACE)
        result, copies = self.search("2-32", *PYTHON, "runner.py", status=1)
        self.assertRegex(result.out, r"paused for [^\n]*\s[^\n]*case\.py:\d")
        self.assertGreater(copies["inherited"], 1)
        self.assertIn("runner-start", json.loads(self.read("store/latest/run.json"))["config"]["command"])
        self.write("runner.py", RUNNER.replace("helper, ", ""))
        self.assertIn("too late", self.gyre("replay", status=1).out)

    @runs.slow
    def test_the_test_of_a_cause_redraws_the_random_numbers_of_the_start(self):
        self.write_suite(RACE.replace("assert done,", "import helper\nassert done or helper.coin > 85,"))
        self.write("helper.py", "import os\ncoin = os.urandom(1)[0]\n")
        self.write("runner.py", "import helper\n" + RUNNER)
        self.search("2-300", *PYTHON, "runner.py", status=1)
        reruns = json.loads(self.read("store/latest/pauses.json"))["reruns"]
        self.assertTrue(0 < reruns["with"]["count"] < reruns["with"]["of"], reruns)

    def test_a_suite_without_waits_runs_whole_in_the_first_seed_of_a_block(self):
        self.write_suite("")
        self.write("runner.py", RUNNER.replace("assert ", "_ = "))
        _, copies = self.search("9-12", *PYTHON, "runner.py", status=0)
        self.assertEqual(copies, {"saved": 1, "inherited": 3})

    def test_a_program_that_the_runner_builds_gets_new_random_numbers_in_each_seed(self):
        self.write("coin.c", FIRST_RANDOM_BYTE)
        subprocess.run(["cc", self.path("coin.c"), "-o", self.path("coin")], check=True)
        script = "i=0; while [ $i -lt 1200 ]; do [ -d . ]; i=$((i + 1)); done; ./coin"
        result, copies = self.search("2-32", "--keep-going", "--", "sh", "-c", script, status=1)
        self.assertRegex(result.out, r"\b([2-9]|1\d) of 31\b")
        self.assertGreaterEqual(copies["inherited"], 31)

    @runs.languages
    def test_node_js_continues_from_a_snapshot(self):
        self.write("runner.js", JAVASCRIPT_RUNNER)
        self.write("case.js", TIMERS)
        result, copies = self.search("2-32", "--", "node", "runner.js", status=1)
        self.assertIn("too late", result.out)
        self.assertGreater(copies["inherited"], 1)


class PauseBudget(runs.RunsTestCase):
    @runs.long
    def test_a_margin_above_late_passes_and_a_smaller_one_fails(self):
        self.write("steps.py", MANY_STEPS)
        self.gyre("run", *OPTIONS, "--seeds", "1-30", *PYTHON, "steps.py", 0.265, status=0)
        self.gyre("run", *OPTIONS, "--seeds", "1-30", *PYTHON, "steps.py", 0.2, status=1)

    @runs.long
    def test_the_budget_goes_to_the_one_long_wait_of_a_suite(self):
        self.write("suite.py", ONE_SLEEP)
        self.assertIn("too late", self.gyre("run", *OPTIONS, "--seeds", "1-60", *PYTHON, "suite.py", status=1).out)


if __name__ == "__main__":
    unittest.main()
