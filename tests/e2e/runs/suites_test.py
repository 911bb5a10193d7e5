#!/usr/bin/env python3
"""`gyre run` on a whole suite: a healthy one passes, and the failures of another are sorted."""

import os
import platform
import shlex
import shutil
import subprocess
import unittest
from xml.etree import ElementTree

import runs

RUN = ("run", "--jobs", 1, "--date", "2031-05-17T12:00+", "--json")
SETTINGS = """import os, sys
def test_sees_nothing():
    assert sys.argv[1:] == []
    assert (os.environ.get("PYTHONPATH"), os.environ.get("PYTEST_PLUGINS")) == ("lib", None)
    assert not [path for path in sys.path if "gyre-report" in path]
def test_total():
    assert not os.path.exists("broken"), "wrong total"
"""
WATCHER = """import ctypes, os, select, time
libc = ctypes.CDLL(None)
os.mkdir("watched")
file = os.open("watched/file", os.O_CREAT | os.O_WRONLY)
watcher = libc.inotify_init()
libc.inotify_add_watch(watcher, b"watched", 0x6)  # IN_MODIFY | IN_ATTRIB
times = []
for _ in range(20):
    os.pwrite(file, b"x", 0)
    os.read(watcher, 4096)
    times.append(os.stat("watched/file").st_mtime_ns)
    time.sleep(0.02)
    assert os.stat("watched/file").st_mtime_ns == times[-1]
    assert select.select([watcher], [], [], 0)[0] == []
assert times == sorted(set(times))
print(times)
"""


class SuiteCase(runs.RunsTestCase):
    def build(self, name, *options):
        shutil.copy(f"{runs.HERE}/suites/{name}", self.scratch)
        compiler = ["go", "test", "-vet=off", "-c"] if name.endswith(".go") else ["cc", "-g", "-pthread"]
        subprocess.run([*compiler, *options, "-o", "suite", name], cwd=self.scratch, check=True)

    def classes(self, done):
        return [(each["test"], each["message"], each["class"]) for each in done.json()["failures"]]


class Healthy(SuiteCase):
    @runs.long
    def test_pytest_sees_no_reporter_and_keeps_its_own_report(self):
        self.write("test_settings.py", SETTINGS)
        # Without a summary, only a report can name the failed test.
        self.write("pytest.ini", "[pytest]\naddopts = --junitxml=own.xml --tb=no -rN -W error\n")
        run = (*RUN, "--seed", 1, "--late", 0, "--env", "PYTHONPATH=lib", "--", "sh", "-c", "pytest && grep -q test_total own.xml")
        self.gyre(*run, status=0)
        self.write("broken", "")
        self.assertIn("test_settings.test_total: AssertionError: wrong total", self.gyre(*run, status=1).json()["text"])

    @runs.languages
    def test_a_file_of_node_is_a_test_only_if_it_defines_none(self):
        for text, status in ("require('node:test');\nprocess.exit(0);\n", 2), ("require('assert').ok(1);\n", 0):
            self.write("shop.test.js", text)
            self.gyre(*RUN, "--seed", 1, "--late", 0, "--", "node", "--test", status=status)

    def test_a_stat_wakes_no_watcher(self):
        self.gyre(*RUN, "--seed", 1, "--doublecheck", "--", "/usr/bin/python3", "-c", WATCHER, status=0)

    def test_timestamps_do_not_make_a_loop_slow(self):
        self.build("cache_test.c", "-O2")
        self.assertLess(self.gyre(*RUN, "--seed", 1, "--", "./suite", status=0).json()["virtual_s"], 0.1)

    @runs.wide
    @unittest.skipUnless(platform.machine() == "x86_64", "counts allocations")
    def test_a_goroutine_that_never_rests(self):
        self.build("registry_test.go")
        self.assertEqual(self.gyre(*RUN, "--seed", 1, "--doublecheck", "--", "./suite", status=0).json()["grade"], "exact")


class Sorting(SuiteCase):
    @runs.long
    def test_each_failure_has_its_message_and_class_in_each_format(self):
        self.build("classes.c")
        done = self.gyre(*RUN, "--keep-going", "--seeds", "1-40", "--junit", "all.xml", "--", "./suite", "no stock", "rate", status=1)
        expected = [("tally", "an update was lost", "bug"), ("tally", "warm-up was slow", "stall"),
                    ("rate", "the work took no time", "simulation"), ("broken", "no stock", "always")]
        self.assertEqual(self.classes(done), expected)
        found, listed = done.out.rsplit("\n{", 1)[0].split("\nRan 40 seeds")
        messages = [case.attrib["message"] for case in ElementTree.parse(self.path("all.xml")).iter("failure")]
        for test, message, name in expected:
            self.assertEqual(found.count(f"{test}: {message}"), 1)
            self.assertIn(message, listed)
            self.assertEqual(sum(each.startswith(f"[{name}] {message}") for each in messages), 1)
        self.assertRegex(listed, r"(?m)^tally: .* needs (4\d|50) ms: warm-up was slow$")

    @runs.long
    def test_a_failure_of_seed_1_hides_no_flaky_test(self):
        self.build("classes.c")
        done = self.gyre(*RUN, "--", "./suite", "no stock", status=1)
        self.assertEqual([test for test, _, _ in self.classes(done)], ["tally", "broken"])

    def test_a_test_that_hangs_is_one_failure(self):
        self.write("output", "[ RUN      ] Shop.Total\n[  FAILED  ] Shop.Total\n[ RUN      ] Shop.Stock\n")
        done = self.gyre(*RUN, "--keep-going", "--seeds", "1-1", "--time-budget", 0.001, "--",
                         "sh", "-c", "cat output; exec /usr/bin/python3 -c 'import signal; signal.pause()'", status=1)
        self.assertEqual([test for test, _, _ in self.classes(done)], ["Shop.Total", None])
        self.assertRegex(self.classes(done)[1][1], "^Shop.Stock did not finish. .*deadlocked")

    @runs.long
    def test_two_tests_that_hang_are_two_failures(self):
        code = "import os, signal; print('[ RUN      ] Shop.' + 'AB'[os.urandom(1)[0] % 2], flush=True); signal.pause()"
        done = self.gyre(*RUN, "--keep-going", "--seeds", "1-20", "--", "/usr/bin/python3", "-Sc", code, status=1)
        self.assertEqual(sorted(message.split()[0] for _, message, _ in self.classes(done)), ["Shop.A", "Shop.B"])

    def test_a_search_without_time_draws_no_conclusion(self):
        done = self.gyre(*RUN, "--time-budget", 0.001, "--", "false", status=1)
        self.assertEqual((self.classes(done)[0][2], done.json()["out_of_time"]), ("unsorted", True))
        self.assertNotIn("always fails", done.out)

    @runs.long
    def test_match_finds_a_message_or_other_output(self):
        self.build("classes.c")
        for text, message in ("warm-up  was", "warm-up was slow"), ("ledger is unbalanced", "an update was lost"), ("typo", None):
            done = self.gyre(*RUN, "--match", text, "--seeds", "1-40", "--", "./suite", "no stock", status=1)
            self.assertEqual([each["message"] for each in done.json()["failures"] if each["cause"]], [message] if message else [])

    @runs.long
    def test_match_prefers_equal_values_to_other_values(self):
        # Prints TAP. The first test fails with a random value, and the second always with the same one.
        self.write("suite", """#!/bin/sh
fail() { printf 'not ok %s - %s\\n  ---\\n  message: %s\\n  ...\\n' "$@"; }
fail 1 case1 "took $(od -An -N2 -tu2 /dev/urandom) ms"; fail 2 case2 "took 7.5 ms"; echo 1..2; exit 1
""", 0o755)
        for text, test in ("took 7.5 ms", "case2"), ("case1: took 0.25 ms", "case1"), ("case3: took 1 ms", None), ("0.25", None):
            done = self.gyre(*RUN, "--match", text, "--seeds", "1-4", "--", "./suite", status=1)
            self.assertEqual("No failure has the text" in " ".join(done.out.split()), test is None, done)
            if test is not None:
                self.assertIn(f"\n{test}: took", done.out)
        self.assertNotIn("No failure has", self.gyre(*RUN, "--match", "message: took 1 ms", "--", "./suite", status=1).out)

    def test_a_message_shows_no_secret(self):
        self.build("classes.c")
        done = self.gyre(*RUN, "--keep-going", "--seeds", "1-1", "--time-budget", 0.001, "--junit", "all.xml", "--env", "SHOP_TOKEN", "--",
                         "sh", "-c", './suite "bad $SHOP_TOKEN"', env={**os.environ, "SHOP_TOKEN": "plum-orchard-lantern"}, status=1)
        self.assertNotIn("plum-orchard", done.out + self.read("all.xml"))

    @runs.long
    def test_a_replay_gives_the_new_margin(self):
        self.build("mailer.c", "-DWAIT_MS=1")
        self.gyre(*RUN, "--", "./suite", status=1)
        self.gyre("save", "store/latest", "seeds/mail.json", "--regression", "--nearby", 0, status=0)
        self.build("mailer.c", "-DWAIT_MS=200")
        self.assertRegex(" ".join(self.gyre("replay", "--jobs", 1, "seeds").out.split()), "needs a delay of 2[01]0 ms")


class OneFailure(SuiteCase):
    def search(self, *words):
        """Returns the search, and the output of the stored run."""
        self.build("votes.c")
        return self.gyre(*RUN, "--seeds", "1-60", *words, status=1), self.read("store/latest/node-logs/test.log")

    @runs.long
    def test_the_stored_run_has_the_text_of_match(self):
        for text in "2 != 1", "message: 2 != 1", "0 != 1":
            with self.subTest(text):
                self.assertIn(text, self.search("--match", text, "--", "./suite", 20)[1])

    def test_a_stall_is_printed_and_a_likelier_failure_is_explained(self):
        done, stored = self.search("--", "./suite", 20)
        self.assertRegex(done.out, r"^Seed \d+ fails after a long pause: votes: 0 != 1\n")
        self.assertIn(f"\nSeed {done.json()['seed']} fails with --late 10, ", done.out)
        self.assertIn("2 != 1", stored)
        self.assertEqual(self.classes(done), [("votes", "2 != 1", "bug")])
        again = self.gyre("run", "--json", *shlex.split(done.json()["failures"][0]["command"])[2:], status=1)
        self.assertEqual(again.json()["digest"], done.json()["digest"])

    @runs.long
    def test_a_stall_is_explained_if_no_other_seed_fails(self):
        done, _ = self.search("--", "./suite", 0)
        self.assertEqual((self.classes(done), done.json()["seeds_tried"]), ([("votes", "0 != 1", "stall")], 60))
        self.assertRegex(done.out, r"needs a total delay of (59|60) ms")


if __name__ == "__main__":
    unittest.main(verbosity=2)
