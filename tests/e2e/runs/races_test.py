#!/usr/bin/env python3
"""Line breakpoints: the races of tests/programs/flaky/races, whole suites, line coverage, and programs that breakpoints could break."""

from __future__ import annotations

import json
import os
import platform
import re
import shlex
import shutil
import signal
import subprocess
import sys
import unittest
import xml.etree.ElementTree as ElementTree
from pathlib import Path

import runs
from golden import Message

RACES = Path(__file__).resolve().parents[2] / "programs/flaky/races"
OUTPUTS = RACES.parents[2] / "unit/sim/test_outputs"
PYTHON = "/usr/bin/python3"
DATE = ("--date", "2031-05-17")
IDS = ("-w", "unique-ids", "--bin", "./ids", "--node-count", 1, "--time-limit", 2)

LOADS_LIBRARY = """#include <dlfcn.h>
#include <pthread.h>
static void *nothing(void *p) { return p; }
int main(void) {
  pthread_t first;
  pthread_create(&first, 0, nothing, 0);
  dlclose(dlopen("./librace.so", RTLD_NOW));
  return ((int (*)(void))dlsym(dlopen("./librace.so", RTLD_NOW), "main"))();
}
"""
BRANCHES = """import threading
def sign(n):
    if n < 0:
        return -1
    if n == 99:
        return 99
    return 1
def unused():
    print("never")
thread = threading.Thread(target=lambda: [sign(n) for n in range(100)])
thread.start()
thread.join()
print(id(object()), len(open("/proc/self/maps").readlines()))
"""
DEADLINE_JS = """const fs = require("fs");
const start = Date.now();
for (let i = 0; i < 20; i++) fs.statSync(".");
if (Date.now() - start > 50) throw new Error("slow");
"""
SHARES_PORT = """import select, socket
first = socket.create_server(("127.0.0.1", 7200), reuse_port=True)
second = socket.create_server(("127.0.0.1", 7200), reuse_port=True)
clients = [socket.create_connection(first.getsockname()) for _ in range(2)]
print("listeners:", len(select.select([first, second], [], [], 1)[0]))
"""
# The first test needs a longer delay than the second.
TWO_DEADLINES = """import time, unittest
class Deadlines(unittest.TestCase):
    def check(self, limit):
        start = time.monotonic()
        for _ in range(5):
            time.sleep(0.003)
        self.assertLess(time.monotonic() - start, 0.015 + limit)
    def test_long(self): self.check(0.1)
    def test_short(self): self.check(0.01)
unittest.main()
"""
# Prints what GoogleTest prints. In the whole suite, Shop.Slow fails only if four of its steps are delayed.
BLURRED_SUITE = r"""#include <stdio.h>
#include <time.h>
#include <unistd.h>
const char* variable = "GTEST_SHARD_INDEX";
static long Milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}
int main(int argc, char** argv) {
  int late = 0;
  for (int i = 0; i < 12; ++i) {
    const long start = Milliseconds();
    usleep(3000);
    late += Milliseconds() - start > 5;
  }
  if (late < (argc == 1 ? 4 : 1)) return 0;
  printf("[ RUN      ] Shop.Slow\n[  FAILED  ] Shop.Slow\n[  PASSED  ] %d tests.\n 1 FAILED TEST\n", argc == 1);
  return 1;
}
"""
# The arguments of --ignore for the failed tests in a file of tests/unit/sim/test_outputs.
FAILED_TESTS = {
    "go": ["TestStock/after_restart"],
    "pytest": ["test_shop.py::test_orders_are_kept", "test_shop.py::TestSeats::test_sold_once"],
    "unittest": ["test_stock (test_shop.Shop.test_stock)"],
    "cargo": ["keeps_stock"],
    "gtest": ["Shop.Known", "Shop.Total"],
    "junit4": ["keepsStock(ShopTest)"],
    "junit5": ["SeatTest:soldOnce()"],
    "node-tap-two": ["known", "total"],
    "jest-two": ["shop › known", "total"],
}
GO_BUILDS = {"plain": "", "cgo": "-tags=c", "external linker": "-tags=c -ldflags=-linkmode=external", "race": "-race",
             "trimpath": "-trimpath"}
CALLS_C = """//go:build c
package main
// int one(void) { return 1; }
import "C"
var one = C.one()
"""


class RacesTestCase(runs.RunsTestCase):
    def build(self, source: str, command: str = "") -> None:
        words = (command or f"cc -g -pthread {source} -o {Path(source).stem}").split()
        if not shutil.which(words[0]):
            self.skipTest(f"{words[0]} is not installed")
        shutil.copy(RACES / source, self.scratch)
        subprocess.run(words, cwd=self.scratch, check=True)

    def run_command(self, *words: object, status: int | None = 1) -> runs.Done:
        return self.gyre("run", *DATE, "--time-budget", 1800, "--json", *words, status=status, timeout=1800)

    def assert_found(self, place: str, *command: object) -> str:
        """The search pauses at `place`, and its seed and its smallest run both repeat."""
        done = self.run_command(*command)
        self.assertRegex(" ".join(done.out.split()), rf"is paused for \S+ \S+ at {place}\b")
        Message("reproduced-digest-2").assert_in(self.gyre("replay", "--strict", status=1).out)
        seed = re.search(r"(?m)^Seed (\d+) fails(?: with (--late) (\d+))?(?:,| \()", done.out).groups()
        again = self.run_command("--seed", *filter(None, seed), "--doublecheck", *command).json()
        self.assertEqual((again["digest"], again["doublecheck"], again["grade"]), (done.json()["digest"], "equal", "exact"))
        return done.out

    def covered(self, source: str) -> dict[int, bool]:
        record = self.read("lcov.info").split(f"SF:{self.path(source)}\n")[1].split("end_of_record")[0]
        return {int(line): count == "1" for line, count in re.findall(r"^DA:(\d+),(\d)$", record, re.M)}


class Races(RacesTestCase):
    def test_a_deadlock_shows_both_threads(self) -> None:
        self.build("lock_order.c")
        out = self.assert_found("lock_order.c:[56]", "./lock_order")
        self.assertRegex(out, r"lock_order.c:5 +\|[ |]+pthread_mutex_lock\(&from->lock\);\n")
        Message("races-still-blocked").assert_in(out)

    def test_a_run_reaches_its_lines(self) -> None:
        self.build("lock_order.c")
        self.run_command("--seed", 1, "--late", 0, "--coverage", "lcov.info", "./lock_order", status=0)
        covered = self.covered("lock_order.c")
        self.assertTrue(covered[5] and covered[6] and covered[18], covered)

    @runs.long
    def test_a_source_that_is_newer_than_its_binary(self) -> None:
        self.build("half_published.c", "cc -g -O2 -pthread half_published.c -o race")
        warning = "half_published.c is newer than the binary race"
        self.assertNotIn(warning, self.run_command("./race").out)
        self.write("half_published.c", "// A new line.\n" + self.read("half_published.c"))
        self.assertIn(warning, self.gyre("bisect", status=0).out)

    @runs.long
    def test_without_debug_information(self) -> None:
        self.build("lock_order.c", "cc -O2 -s -pthread lock_order.c -o stripped")
        done = self.run_command("./stripped")
        self.assertEqual(done.json()["anomaly"], "deadlock")
        Message("races-compile-with-g").assert_in(done.out)

    @runs.long
    @unittest.skipUnless(platform.machine() == "x86_64", "CPython is covered on x86-64")
    def test_short_python_threads(self) -> None:
        shutil.copy(RACES / "lazy_connection.py", self.scratch)
        command = (PYTHON, "-S", "lazy_connection.py")
        self.assert_found("lazy_connection.py:1[0-3]", *command)
        for seeds in "101-200", "201-300":
            self.run_command("--seeds", seeds, *command)
        self.run_command("--seeds", "1-40", *command, "fixed", status=0)

    def test_a_stepped_thread_consumes_the_event_of_a_woken_thread(self) -> None:
        self.build("stolen_event.c", "cc -pthread stolen_event.c -o stolen")
        self.run_command("--seeds", "1-30", "./stolen", status=0)

    @runs.long
    def test_optimized_code_in_a_child_process(self) -> None:
        self.build("half_published.c", "cc -g -O2 -pthread half_published.c -o race")
        self.assert_found("half_published.c:8", "sh", "-c", "./race || exit 1")

    def test_a_library_needs_sources(self) -> None:
        os.mkdir(self.path("vendor"))
        shutil.copy(RACES / "lock_order.c", self.path("vendor"))
        self.write("main.c", LOADS_LIBRARY)
        self.build("lock_order.c", "cc -g -shared -fPIC vendor/lock_order.c -o librace.so")
        self.build("lock_order.c", "cc -g -pthread main.c -o main")
        self.assert_found("vendor/lock_order.c:[56]", "--sources=-main.c,+vendor/", "./main")
        for sources, files in ((), ["main.c"]), (("--sources", "vendor/"), ["lock_order.c"]), (("--sources", "none"), []):
            self.run_command("--seed", 1, "--late", 0, "--coverage", "lcov.info", *sources, "./main", status=0)
            self.assertEqual(re.findall(r"^SF:.*/(.*)", self.read("lcov.info"), re.M), files)

    def build_counters(self) -> None:
        """The library is stripped, and is in a directory of installed packages."""
        os.makedirs(self.path("vendor"), exist_ok=True)
        self.build("counter_library.c", "cc -g -O1 -shared -fPIC counter_library.c -o vendor/libcounter.so")
        self.build("counter_library.c", "objcopy --only-keep-debug vendor/libcounter.so counter.debug")
        self.build("counter_library.c", "objcopy --strip-all --add-gnu-debuglink=counter.debug vendor/libcounter.so")
        self.build("counter_users.c", "cc -g -pthread counter_users.c -Lvendor -lcounter -Wl,-rpath,$ORIGIN/vendor -o users")

    def search_libraries(self, *command: str) -> runs.Done:
        """Tries the seeds that pause only in libraries. Others could get into a library by single steps."""
        for seed in range(7, 400, 8):
            done = self.run_command("--seeds", f"{seed}-{seed}", *command, status=None)
            if done.status != 0:
                break
        self.assertEqual(done.status, 1, str(done))
        return done

    @runs.long
    def test_a_race_in_a_stripped_library(self) -> None:
        self.build_counters()
        for users in runs.sample(("threads", "programs"), 2):
            with self.subTest(users):
                command = ("./users", "together", users)
                done = self.search_libraries(*command)
                seed = done.json()["seed"]
                self.assertRegex(" ".join(done.out.split()),
                                 r"is paused for \S+ \S+ in libcounter.so 0x\w+\+0x\w+, called from counter_users.c:18")
                self.assertIn("libcounter.so 0x", self.read("store/latest/pauses.json"))
                self.gyre("replay", "--strict", status=1)
                again = self.run_command("--seed", seed, "--doublecheck", *command).json()
                self.assertEqual((again["digest"], again["doublecheck"]), (done.json()["digest"], "equal"))
                self.run_command("--seeds", f"1-{seed}", "./users", "apart", users, status=0)
                self.run_command("--seed", seed, "--sources=-libcounter", *command, status=0)

    @runs.long
    def test_a_separate_debug_file(self) -> None:
        self.build_counters()
        os.rename(self.path("counter.debug"), self.path("vendor/counter.debug"))
        out = self.search_libraries("./users", "together", "threads").out
        self.assertRegex(" ".join(out.split()), r"in libcounter.so add\+0x\w+ \(counter_library.c:2\)")
        self.build("lock_order.c")
        self.build("lock_order.c", "objcopy --only-keep-debug lock_order lock_order.debug")
        self.build("lock_order.c", "objcopy --strip-all --add-gnu-debuglink=lock_order.debug lock_order")
        self.assert_found("lock_order.c:[56]", "./lock_order")

    def test_a_race_inside_the_c_library(self) -> None:
        self.build("lost_append.c", "cc -O1 -g -pthread lost_append.c -o race")
        out = " ".join(self.search_libraries("./race").out.split())
        self.assertRegex(out, r"is paused for \S+ \S+ in libc.so.6 .*?, called from lost_append.c:10")
        Message("races-ordering-bug").assert_in(out)
        self.gyre("replay", "--strict", status=1)

    def test_the_seed_chooses_among_listeners_that_share_a_port(self) -> None:
        self.write("share.py", SHARES_PORT)
        outputs = (self.run_command("--seed", seed, "--late", 0, PYTHON, "-S", "share.py", status=0).out for seed in range(1, 9))
        self.assertEqual({out.splitlines()[0] for out in outputs}, {"listeners: 1", "listeners: 2"})

    def test_files_with_the_same_name_are_told_apart(self) -> None:
        # The main thread waits for the worker's first line, so that the report has a line of each file.
        for directory, text in (("src", "extern int done;\nvoid* work(void* p) {\n  done = 1;\n  done = 2;\n  return p;\n}\n"),
                                ("tests", "#include <pthread.h>\nint done, usleep(unsigned);\nvoid* work(void*);\nint main(void) {\n"
                                 "  pthread_create(&(pthread_t){0}, 0, work, 0);\n  do usleep(100); while (!done);\n"
                                 "  return done != 2;\n}\n")):
            os.mkdir(self.path(directory))
            self.write(f"{directory}/worker.c", text)
        subprocess.run("cc -g -w -pthread src/worker.c tests/worker.c -o race".split(), cwd=self.scratch, check=True)
        self.run_command("./race")
        out = self.gyre("bisect", status=None).out
        self.assertRegex(out, r"(?m)^  tests/worker.c:7 .*return done != 2;")
        self.assertNotRegex(out, r"(?m)^  worker.c")

    def test_an_installed_tool_needs_no_debug_information(self) -> None:
        os.makedirs(self.path("project"))
        os.makedirs(self.path("tools/release"))
        self.write("tools/release/.cargo-lock", "")
        self.build("unusual.c", "cc -pthread unusual.c -o tools/release/tool")
        def output(path: str) -> str:
            words = [runs.GYRE, "run", "--seed", "1", "--env", f"PATH={path}", "../tools/release/tool", "plain"]
            return subprocess.check_output(words, cwd=self.path("project"), text=True)
        Message("races-cargo-profile").assert_in(output("/usr/bin"))
        self.assertNotIn("debug information", " ".join(output(self.path("tools/release")).split()))

    def test_a_node_with_a_stripped_library(self) -> None:
        os.mkdir(self.path("vendor"))
        self.build("ids.c", "cc -O1 -s -shared -fPIC -pthread -Dmain=serve ids.c -o vendor/libids.so")
        self.write("main.c", "int serve(int, char **);\nint main(int argc, char **argv) { return serve(argc, argv); }\n")
        self.build("ids.c", "cc -g main.c -Lvendor -lids -Wl,-rpath,$ORIGIN/vendor -o ids")
        self.gyre("sweep", *IDS, "--fixed", "--seeds", "1-400", *runs.FIRST_FAILURE, "--thread-schedule", "late", status=1)
        self.gyre("replay", "--strict", status=1)

    @runs.long
    def test_a_signal_interrupts_the_call_at_which_a_thread_was_paused(self) -> None:
        self.build("late_signal.c")
        self.run_command("--seeds", "1-30", "./late_signal", status=0)

    def test_a_fault_at_a_breakpoint_has_the_address_of_the_program(self) -> None:
        self.build("faults.c", "cc -O2 -s -pthread faults.c -o faults")
        self.run_command("--seeds", "1-20", "./faults", status=0)
        for seed in 1, 2, 3:
            done = self.run_command("--seed", seed, "--doublecheck", "./faults", status=0)
            self.assertEqual(done.json()["doublecheck"], "equal")

    def test_a_floating_point_loop_is_not_a_spin_loop(self) -> None:
        self.build("float_loop.c", "cc -O1 -pthread float_loop.c -o float_loop")
        self.assertEqual(self.run_command("--seed", 1, "--late", 0, "./float_loop", status=0).json()["grade"], "exact")

    def test_an_even_seed_is_the_same_alone_and_in_a_search(self) -> None:
        self.build("unusual.c")
        words = ("./unusual", "plain")
        alone = self.run_command("--seed", 6, *words, status=0).json()
        for jobs in 1, 2:
            last = self.run_command("--seeds", "3-6", "--jobs", jobs, *words, status=0).json()
            self.assertEqual((last["seed"], last["call_digest"]), (6, alone["call_digest"]))

    @runs.long
    def test_a_node(self) -> None:
        self.build("ids.c")
        sweep = ("sweep", *IDS, "--fixed", "--seeds", "1-30", *runs.FIRST_FAILURE)
        self.gyre(*sweep, status=0)
        self.gyre(*sweep, "--thread-schedule", "late", "--sources", "ids.c", status=1)
        self.gyre("shrink", status=1)
        self.gyre("save", "store/latest", "kept.json", status=0)
        Message("expected").assert_in(self.gyre("replay", "kept.json", status=1).out)

    def test_unusual_programs_pass(self) -> None:
        self.build("unusual.c")
        for what, seeds in ("handles", 20), ("ignores", 20), ("patches", 20), ("forks", 20), ("spins", 3):
            with self.subTest(what):
                done = self.run_command("--seeds", f"1-{seeds}", "--coverage", "lcov.info", "./unusual", what, status=0)
                self.assertEqual(done.json()["grade"], "exact")
                if what in ("handles", "patches"):
                    Message("races-breakpoints-removed").assert_in(done.out)

    def test_a_failure_that_breakpoints_cause_is_unknown(self) -> None:
        self.build("checksum.c")
        self.assertIn("--sources none", self.run_command("--seeds", "1-20", "./checksum", status=2).out)
        self.run_command("--seeds", "1-20", "--sources", "none", "./checksum", status=0)

    def test_own_code_is_recognized_in_any_directory_and_with_compressed_debug_sections(self) -> None:
        for directory in "rustchat", "my-vendor", "go/src":
            with self.subTest(directory):
                os.makedirs(self.path(directory))
                shutil.copy(RACES / "lock_order.c", self.path(directory))
                self.build("lock_order.c", f"cc -g -pthread {directory}/lock_order.c -o race")
                self.build("lock_order.c", "objcopy --compress-debug-sections=zstd race")
                self.run_command("--seed", 1, "--late", 0, "--coverage", "lcov.info", "./race", status=0)
                self.assertTrue(self.covered(f"{directory}/lock_order.c"))

    @runs.slow
    @runs.languages
    def test_each_kind_of_go_build(self) -> None:
        """GYRE_TEST_GO selects another Go toolchain."""
        go = os.environ.get("GYRE_TEST_GO", "go")
        if not shutil.which(go):
            self.skipTest(f"{go} is not installed")
        self.write("go.mod", "module shop\ngo 1.19\n")
        self.write("c.go", CALLS_C)
        for kind, flags in GO_BUILDS.items():
            with self.subTest(kind):
                self.build("withdraw.go", f"env CGO_ENABLED=1 {go} build {flags} -o withdraw .")
                self.run_command("--seeds", "1-50", "./withdraw", status=0)
                if kind == "race":
                    self.assertIn("DATA RACE", self.run_command("./withdraw", "race").out)
                else:
                    self.assert_found("(shop/)?withdraw.go:(19|2[01])", "./withdraw", "race")

    @runs.languages
    def test_go(self) -> None:
        self.build("reread_test.go", "go test -vet=off -c -o reread reread_test.go")
        out = self.assert_found("reread_test.go:(1[34]|2[123])", "./reread")
        self.assertRegex(out, r"goroutine \d+ at reread_test.go:14 +t.mu.RLock")
        self.assertRegex(out, r"goroutine \d+ at reread_test.go:30 +tb.mu.Lock")

    @runs.languages
    def test_rust(self) -> None:
        self.build("tickets.rs", "rustc -g tickets.rs")
        self.assert_found("tickets.rs:[78]", "./tickets")

    @runs.slow
    @runs.languages
    def test_java(self) -> None:
        self.build("Account.java", "javac Account.java")
        self.assertIn("balance -= 10;", self.assert_found("Account.java:8", "java", "Account"))

    @runs.long
    def test_a_pass_names_an_interpreter_that_gyre_cannot_pause(self) -> None:
        perl = ("perl", "-Mthreads", "-e", "threads->create(sub {})->join")
        for seeds in ("--seed", 1), ("--seeds", "1-2"):
            passed = self.gyre("run", "--json", *seeds, "--", *perl, status=0)
            self.assertEqual(passed.json()["unpaused"], ["perl"])
            self.assertIn("Warning: gyre could not pause", passed.out)
        self.assertIn("Warning: gyre could not pause", self.gyre("replay", status=0).out)
        self.write("branches.py", BRANCHES)
        for words in ("--late", 0, "--", *perl), ("--", "perl", "-e", 1), ("--", PYTHON, "-S", "branches.py"):
            is_paused = PYTHON not in words or platform.machine() == "x86_64"
            self.assertEqual("unpaused" not in self.gyre("run", "--json", "--seed", 1, *words, status=0).json(), is_paused)

    @runs.languages
    @runs.slow
    def test_javascript(self) -> None:
        if not shutil.which("node"):
            self.skipTest("needs Node.js")
        self.write("deadline.js", DEADLINE_JS)
        self.assert_found("deadline.js:[234]", "node", "deadline.js")


class Suites(RacesTestCase):
    def cases(self) -> dict[str, ElementTree.Element]:
        return {case.attrib["name"]: case[0] for case in ElementTree.parse(self.path("junit.xml")).iter("testcase")}

    def test_each_flaky_test_is_listed_once(self) -> None:
        self.build("suite.c")
        out = self.run_command("--keep-going", "--ignore", "Known", "--seeds", "1-40", "--junit", "junit.xml", "./suite").out
        Message("races-listed-test").assert_in(out)
        Message("races-ignored-test").assert_in(out)
        cases = self.cases()
        self.assertEqual({name: case.tag for name, case in cases.items()},
                         {"TestKnown": "skipped", "TestSell": "failure", "TestBook/<a&b>": "failure"})
        for name, lines in ("TestSell", "[67]"), ("TestBook/<a&b>", "1[12]"):
            self.assertRegex(cases[name].attrib["message"], rf"suite.c:{lines}\b")
            self.assertIn(f"FAIL: {name}", self.gyre(*cases[name].text.split()[1:], status=1).out)

    def test_an_interrupted_list_gives_no_test_the_message_of_another(self) -> None:
        long_name = "TestB/" + "b" * 70
        self.write("suite.sh", f"echo '--- FAIL: TestA (0.00s)'; echo '    a_test.go:1: out of stock'\n"
                               f"echo '--- FAIL: {long_name} (0.00s)'; echo '    b_test.go:1: overbooked'; echo FAIL; exit 1")
        with subprocess.Popen([runs.GYRE, "run", "--keep-going", "--seeds", "1-2", "--jobs", "1", "sh", "suite.sh"],
                              cwd=self.scratch, text=True, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
            self.assertTrue(any(line.startswith("Ran 2 seeds") for line in run.stdout))
            run.send_signal(signal.SIGINT)
            out = run.communicate(timeout=120)[0]
        # The long line is whole, because stdout is not a terminal.
        _, second = out.split(f"\n{long_name}: 2 of 2 seeds, first seed 1")
        self.assertNotIn("out of stock", second)
        self.assertIn("overbooked", second)

    @runs.slow
    def test_tests_are_listed_by_their_delay_with_their_own_commands(self) -> None:
        self.write("deadlines.py", TWO_DEADLINES)
        out = self.run_command("--keep-going", "--seeds", "1-30", PYTHON, "-S", "deadlines.py").out
        self.assertEqual(re.findall(r"(?m)^(test_\w+) \(", out), ["test_short", "test_long"])
        seed = re.search(r"(?m)^test_long .* first seed (\d+)", out)[1]
        out = self.run_command("--match", "test_long", "--seeds", f"{seed}-{seed}", PYTHON, "-S", "deadlines.py").out
        alone = self.gyre(*shlex.split(re.search(r"Search only this test:  (.*)", out)[1])[1:], status=1).out
        self.assertRegex(alone, r"(?s)FAIL: test_long .*Ran 1 test ")
        self.assertNotIn("Search only", alone)

    def test_a_failure_with_many_pauses_is_explained_with_its_test_alone(self) -> None:
        self.write("suite.c", BLURRED_SUITE)
        subprocess.run("cc -g suite.c -o suite".split(), cwd=self.scratch, check=True)
        out = self.run_command("--seeds", "1-400", "./suite").out
        Message("races-explained-alone").assert_in(out)
        self.assertIn("--gtest_filter=Shop.Slow", self.read("store/latest/run.json"))
        self.gyre("replay", "--strict", status=1)
        self.gyre(*shlex.split(re.findall(r"alone:  (.*)", out)[0])[1:], status=1)

    def test_a_pass_with_few_seeds_is_weak(self) -> None:
        Message("races-weak-pass").assert_in(self.run_command("--seeds", "1-3", "true", status=0).out)
        self.assertNotIn("weak", self.run_command("--seeds", "1-20", "true", status=0).out)
        os.symlink("/bin/true", self.path("cargo"))
        Message("races-cheaper-seeds").assert_in(self.gyre("run", "--time-budget", "0.001", "./cargo", "test", status=0).out)

    def test_colors_are_removed_from_the_output(self) -> None:
        self.write("red.sh", r"printf '\033[31mFAIL\033[39m total\n'; exit 1")
        for done in self.run_command("--seed", 1, "sh", "red.sh"), self.gyre("replay", status=1), self.gyre("explain"):
            self.assertRegex(done.out, r"FAIL\s+total")
            self.assertNotIn("x1b", done.out)

    def test_ignored_tests_do_not_end_the_search(self) -> None:
        self.build("suite.c")
        self.assertRegex(self.run_command("--ignore", "Known", "--ignore", "Sell", "./suite").out, r"at\s+suite.c:1[12]")
        # The suite only prints what go test prints, which does not prove that every test ran.
        Message("ignore-unproven").assert_in(self.run_command("--ignore", "Test", "--seeds", "1-5", "./suite", status=2).out)

    def test_names_in_each_framework(self) -> None:
        for file, names in FAILED_TESTS.items():
            with self.subTest(file):
                ignore = [word for name in names for word in ("--ignore", name)]
                self.run_command("--keep-going", *ignore, "--seeds", "1-1", "--junit", "junit.xml", "sh", "-c",
                                 f"! cat {OUTPUTS}/{file}.txt", status=2)
                self.assertEqual(list(self.cases()), names)

    @runs.long
    def test_an_ignored_test_hides_no_other_failure(self) -> None:
        for file in ("go-worker", "go-hang", "gtest-abort", "pytest-rs", "pytest-color", "pytest-x", "unittest-class", "jest-two",
                     "mocha-two", "minitest-two"):
            with self.subTest(file):
                self.run_command("--ignore", "Known", "--ignore", "known", "--seeds", "1-1", "sh", "-c", f"! cat {OUTPUTS}/{file}.txt")

    def test_a_junit_report_names_the_test(self) -> None:
        script = f"mkdir reports; cp {OUTPUTS}/pytest.xml reports/TEST-shop.xml; echo BUILD FAILED; exit 1"
        self.assertIn("test_shop.test_known: assert 1 == 2", self.run_command("--seed", 1, "sh", "-c", script).out)
        self.run_command("--ignore", "test_shop", "--seeds", "1-1", "sh", "-c", script, status=2)
        self.run_command("--ignore", "test_known", "--seeds", "1-1", "sh", "-c", script)

    def test_bad_input(self) -> None:
        self.build("ids.c")
        for words, sentence in (
                (("run", "--ignore", "", "true"), Message("races-empty-ignore")),
                (("run", "--seed", 1, "--keep-going", "true"), Message("races-keep-going-one-seed")),
                (("run", "--sources", "+", "true"), Message("races-empty-sources")),
                (("run", "--coverage", "no/lcov.info", "true"), Message("races-coverage-directory")),
                (("sweep", *IDS, "--seed", 1, "--coverage", "x", "--db", "y"), Message("races-coverage-db"))):
            with self.subTest(words):
                sentence.assert_in(self.gyre(*words, status=254).err)


class Coverage(RacesTestCase):
    def test_it_agrees_with_gcov(self) -> None:
        self.build("unusual.c")
        self.run_command("--seeds", "1-2", "--coverage", "lcov.info", "./unusual", "plain", status=0)
        self.build("unusual.c", "gcc --coverage -pthread unusual.c -o unusual")
        report = subprocess.check_output("./unusual plain && gcov --json-format --stdout unusual.c", shell=True, cwd=self.scratch)
        expected = {line["line_number"]: line["count"] > 0 for line in json.loads(report)["files"][0]["lines"]}
        del expected[35]  # __builtin___clear_cache has no instruction on x86-64
        covered = self.covered("unusual.c")
        self.assertEqual({line: covered.get(line) for line in expected}, expected)

    @runs.languages
    def test_go_lines_after_an_inlined_lock(self) -> None:
        self.build("reread_test.go", "go test -vet=off -c -o reread reread_test.go")
        self.run_command("--seed", 1, "--late", 0, "--coverage", "lcov.info", "./reread", status=0)
        reached = {line for line, is_reached in self.covered("reread_test.go").items() if is_reached}
        self.assertLessEqual({14, 15, 16, 21, 22, 23, 30, 31, 32, 33, 35, 36}, reached)

    @runs.long
    def test_a_sweep_keeps_its_digests(self) -> None:
        self.build("ids.c")
        for schedule in "fifo", "late", "random":
            digests = []
            for coverage in (), ("--coverage", "lcov.info"):
                done = self.gyre("sweep", *IDS, "--fixed", "--seeds", "1-4", "--thread-schedule", schedule, "-o", "out", *coverage)
                digests.append(re.findall(r'digest": ?"(\w+)', self.read("out")))
            self.assertEqual((len(digests[0]), digests[0]), (8, digests[1]), schedule)
            Message("races-unreached-lines").assert_in(done.out)

    @unittest.skipUnless(platform.machine() == "x86_64", "CPython is covered on x86-64")
    def test_python(self) -> None:
        self.write("branches.py", BRANCHES)
        for seed in 1, 3, 5:
            plain, covered = (self.run_command("--seed", seed, *coverage, "/usr/bin/python3", "branches.py", status=0).json()
                              for coverage in ((), ("--coverage", "lcov.info")))
            self.assertEqual((plain["digest"], plain["call_digest"]), (covered["digest"], covered["call_digest"]))
            self.assertEqual(self.covered("branches.py"), {line: line not in (4, 9) for line in range(1, 14)})
            os.remove(self.path("lcov.info"))


if __name__ == "__main__":
    sys.exit(unittest.main())
