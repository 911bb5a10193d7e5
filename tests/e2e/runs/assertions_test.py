#!/usr/bin/env python3
"""What a program asserts of itself: a run is invalid if it was false, and a sweep lists what no run met."""

import json
import os
import unittest

import runs
from golden import Message

ECHO = ("-w", "echo", "--bin", os.path.join(runs.HERE, "asserting_echo.py"), "--nodes", "n1,n2", "--rate", "20",
        "--time-limit", "3")
UNMET = 'sometimes "a thousand requests" (asserting_echo.py:1)'


class Assertions(runs.RunsTestCase):
    def test_one_run(self):
        """However the SDK of a language opens the file; what a killed node had written counts, too."""
        digests = set()
        for how in ("stderr", "python", "go", "c++", "java", "javascript"):
            with self.subTest(how):
                done = self.gyre("test", *ECHO, "--seed", 1, "--", how, status=1)
                Message("invalid-echo-assertion-asserts").assert_in(done.out)
                Message("assertions-run-not-meet", unmet=UNMET).assert_in(done.out)
                results = json.loads(self.read("store/latest/results.json"))
                self.assertEqual([(seen["kind"], seen["message"], seen["met"]) for seen in results["assertions"]], [
                    ("always", "fewer than four requests", True), ("sometimes", "a thousand requests", False),
                    ("sometimes", "three requests", True)])
                digests.add(done.digest())
                told = self.gyre("explain", "store/latest", status=0)
                Message("asserts-fewer-four-requests").assert_in(told.out)
        self.assertEqual(len(digests), 1, "where a program writes its assertions makes no other run")

    def test_an_assertion_that_cannot_be_read_may_have_failed(self):
        done = self.gyre("test", *ECHO, "--seed", 1, "--json", "--", "damaged", status=2)
        self.assertEqual((done.json()["valid"], done.json()["anomaly"]), ("unknown", "bad-assertion"))
        Message("bad-assertion-wrote-assertion-2").assert_in(done.report())

    def test_other_files_stay(self):
        """The variable may name another file, and a node that is killed begins it anew."""
        done = self.gyre("test", *ECHO, "--seed", 1, "--env", "ANTITHESIS_SDK_LOCAL_OUTPUT=/tmp/own.jsonl", "--nemesis", "kill",
                         "--keep-files", "--doublecheck", "--", "python", status=1)
        Message("doublecheck-second-run-other-2").assert_in(done.out)
        self.assertIn('"fewer than four requests"', self.read("store/latest/node-files/n2/tmp/own.jsonl"))

    def test_a_command_has_the_file_of_the_sdks(self):
        line = json.dumps({"antithesis_assert": {"assert_type": "always", "condition": False, "message": "it stays"}})
        done = self.gyre("run", "--seed", 1, "--", "sh", "-c", f"echo '{line}' >> $ANTITHESIS_SDK_LOCAL_OUTPUT", status=1)
        self.assertIn('"it stays"', done.out)

    def test_sweep(self):
        done = self.gyre("sweep", *ECHO, "--fixed", "--seeds", "1-3", "--db", "all.db", "--", "python", status=1)
        Message("assertion-fewer-four-requests").assert_in(done.out)
        covered = self.gyre("sweep", "coverage", "all.db", status=0).out
        Message("none-assertion", unmet=UNMET).assert_in(covered)
        Message("assertion-sometimes-three").assert_in(covered)

    def test_a_sweep_passes_only_if_some_seed_satisfies_each_assertion(self):
        done = self.gyre("sweep", *ECHO[:4], "--nodes", "n1", "--fixed", "--seeds", "1-2", "--json", "--", "python", status=2)
        Message("assertions-no-run-met", unmet=UNMET).assert_in(done.out)
        self.assertEqual({each["subject"]: each["state"] for each in done.json()["obligations"] if each["name"] == "assertion"},
                         {"a thousand requests": "unchecked", "fewer than four requests": "met", "three requests": "met"})


if __name__ == "__main__":
    unittest.main()
