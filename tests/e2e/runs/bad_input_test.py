#!/usr/bin/env python3
"""Bad input: programs that cannot run, nodes that misbehave, stores that cannot be written.

Every message is compared in full, and what the other node did must be in the results all the same.
"""

import json
import os
import re
import shutil
import unittest

import runs
from golden import Message

TEST = ("test", "-w", "echo", "--seed", "1", "--rate", "10", "--time-limit", "1", "--step-wall-limit", "60")

# What tests/e2e/runs/one_bad.py does on n1, exit status, how many of n1's operations have no known outcome, what is said.
FAULTS = [
    ("array", 1, 0, Message("bad-line-json-not-object-2")),
    ("exits", 1, 1, Message("exit-ended-exit-node")),
    ("flood-stderr", 0, 0, Message("log-limit-wrote-more")),
    ("half-line", 1, 1, Message("partial-line-ended-middle")),
    ("killed", 1, 1, Message("signal-ended-signal-sigsegv")),
    ("no-body", 1, 0, Message("bad-line-body-src-dest-2")),
    ("no-dest", 1, 0, Message("bad-line-string-dest-src-2")),
    ("other-src", 1, 0, Message("bad-line-src-dest-body-2")),
    ("no-type", 1, 5, Message("missing-field-answered-echo")),
    ("socket", 0, 0, Message("network-tried-connect-refused")),
    ("text", 1, 0, Message("bad-line-hello-world-stdout")),
    ("unknown-dest", 1, 0, Message("unknown-destination-no-such-node-2")),
    ("wrong-type", 1, 5, Message("wrong-reply-answered-echo")),
]

# The same for what keeps the run from beginning: no operation is lost, as there was none.
SETUP_FAULTS = [
    ("init-error", Message("setup-failed-error-reply-code")),
    ("no-init", Message("setup-failed-read-init")),
]


# What tests/e2e/runs/bad_reply.py does, in which workload, exit status, the finding's kind, whether it is only told, and the
# first line of its text.
BAD_REPLIES = [
    ("fractional", "g-counter", 1, "fractional-integer", False, Message("answered-read-should-integer")),
    ("missing", "g-set", 1, "missing-field", False, Message("answered-read-no-value")),
    ("nil", "g-set", 0, "null-list", True, Message("answered-read-value-null")),
    ("null", "g-counter", 1, "wrong-type", False, Message("answered-read-integer-null")),
    ("other", "pn-counter", 1, "wrong-reply", False, Message("answered-read-type-write-ok")),
    ("rounded", "g-counter", 1, "float64-integer", True, Message("answered-read-value-beyond")),
    ("text", "pn-counter", 1, "wrong-type", False, Message("answered-read-integer-string")),
    ("nobody", "g-set", 0, "reply-to-nobody", True, Message("sent-type-value-reply-sent")),
    ("twice", "g-set", 0, "second-reply", True, Message("sent-type-reply-value-request")),
]


class BadReplies(runs.RunsTestCase):
    def test_each_is_a_finding(self):
        for fault, workload, status, kind, told, text in BAD_REPLIES:
            with self.subTest(fault):
                self.gyre("test", "-w", workload, "--seed", "1", "--rate", "10", "--time-limit", "1", "--nodes", "n1",
                          "--bin", os.path.join(runs.HERE, "bad_reply.py"), "--", fault, workload, status=status)
                findings = json.loads(self.read("store/latest/results.json"))["findings"]
                self.assertTrue(findings, fault)
                self.assertEqual({finding["kind"] for finding in findings} - {"more-findings"}, {kind}, findings)
                self.assertEqual({finding["invalidates"] for finding in findings if finding["kind"] == kind}, {not told})
                self.assertEqual(runs.timeless(findings[0]["text"]).split("\n")[0], text)
                if not told:
                    summary = json.loads(self.read("store/latest/run.json"))["result"]["text"]
                    self.assertRegex(summary, r"^n1 (?!n1)")

    def test_parity_forgives(self):
        done = self.gyre("test", "-w", "g-set", "--seed", "1", "--rate", "10", "--time-limit", "1", "--nodes", "n1",
                         "--parity", "maelstrom", "--bin", os.path.join(runs.HERE, "bad_reply.py"), "--", "other",
                         "g-set", "--json", status=1)
        findings = json.loads(self.read("store/latest/results.json"))["findings"]
        self.assertEqual({finding["invalidates"] for finding in findings}, {False}, str(done))


    def test_parity_takes_null_for_an_empty_list(self):
        self.gyre("test", "-w", "g-set", "--seed", "1", "--rate", "10", "--time-limit", "1", "--nodes", "n1", "--parity",
                  "maelstrom", "--availability", "total", "--bin", os.path.join(runs.HERE, "bad_reply.py"), "--", "nil", "g-set",
                  status=0)
        self.assertEqual(json.loads(self.read("store/latest/results.json"))["findings"], [])

    def test_a_service_without_cas(self):
        test = ("test", "-w", "lin-kv", "--seed", "1", "--nodes", "n1,n2", "--concurrency", "2n", "--rate", "20", "--time-limit", "5", "--bin",
                os.path.join(runs.HERE, "no_cas.py"))
        done = self.gyre(*test, "--availability", "total", status=0)
        Message("not-supported-not-support").assert_in(done.out)
        asked = [op["process"] % 2 for op in self.history() if op["f"] == "cas" and op["type"] == "invoke"]
        self.assertEqual(sorted(asked), [0, 1])
        Message("no-cas-operation-succeeded-2").assert_in(self.gyre(*test, "--parity", "maelstrom", status=1).out)


class BadNodes(runs.RunsTestCase):
    def one_bad(self, fault, status, *options):
        return self.gyre(*TEST, "--nodes", "n1,n2", *options, "--bin", runs.ONE_BAD, "--", fault, status=status)

    @runs.long
    def test_the_other_node_goes_on(self):
        for fault, status, unknown, report in FAULTS:
            with self.subTest(fault):
                done = self.one_bad(fault, status)
                self.assertEqual(runs.timeless(done.report()), report)
                ops = self.history()
                self.assertEqual(sum(op["type"] == "info" for op in ops), unknown)
                # Threads 0 and 1 talk to n1 and n2; a process is its thread modulo 2.
                of_n2 = [op["type"] for op in ops if op["process"] % 2 == 1]
                self.assertGreaterEqual(len(of_n2), 18)
                self.assertEqual(of_n2, ["invoke", "ok"] * (len(of_n2) // 2))

    def test_setup(self):
        for fault, report in SETUP_FAULTS:
            with self.subTest(fault):
                self.assertEqual(runs.timeless(self.one_bad(fault, 1).report()), report)

    def test_advice_is_in_no_digest(self):
        # One program, of which gyre knows the language by its name, or does not.
        with open(runs.ONE_BAD, encoding="utf-8") as file:
            program = file.read()
        digests = set()
        for name, finding, advice in (
                ("node.py", Message("bad-line-python-json-dumps"), Message("encode-python-json-dumps")),
                ("node_py", Message("bad-line-json-dumps-message"), Message("encode-json-dumps-message"))):
            path = self.write(name, program.replace("#!/usr/bin/env python3", "#!/usr/bin/python3"), 0o755)
            done = self.gyre(*TEST, "--nodes", "n1,n2", "--bin", path, "--", "prints", status=1)
            finding.assert_in(done.out)
            advice.assert_in(self.gyre("journal", "--type", "finding", status=0).out)
            digests.add(done.digest())
        self.assertEqual(len(digests), 1)

    def test_flood_of_stdout(self):
        done = self.one_bad("flood-stdout", 1, "--max-output", "2")
        self.assertEqual(re.sub(r"x{3,}(\s+x+)*", "xxx", runs.timeless(done.report())), Message("bad-line-xxx-bytes-stdout"))
        self.assertGreaterEqual(sum(op["type"] == "ok" and op["process"] % 2 == 1 for op in self.history()), 9)

    @runs.long
    def test_a_storm_of_messages(self):
        # Invalid from its first read on, which gets the wrong reply; without an end it would run to its limit of 10 million.
        done = self.gyre("test", "-w", "broadcast", "--seed", "1", "--node-count", "3", "--json", "--bin",
                         runs.node("bad/storm.py"), status=1)
        self.assertEqual((done.json()["valid"], done.json()["reason"], done.json()["anomaly"]),
                         (False, "message-storm", "message-storm"))
        Message("message-storm-run-been").assert_in(done.report())
        Message("reproduced-digest").assert_in(self.gyre("replay", "store/latest", status=1).out)

    @runs.long
    def test_stuck(self):
        # It computes, or makes calls each of which is soon done.
        for fault in "spins", "calls":
            with self.subTest(fault):
                done = self.one_bad(fault, 2, "--step-wall-limit", "3", "--json")
                Message("stuck-node-thread-still").assert_in(runs.timeless(done.report()))
                self.assertEqual((done.json()["valid"], done.json()["reason"], done.json()["digest"]),
                                 ("unknown", "stuck", None))
                self.assertGreater(sum(op["type"] == "ok" for op in self.history()), 0)

    def test_gigabyte_of_stderr(self):
        done = self.gyre(*TEST, "--nodes", "n1", "--bin", runs.built("bad-flood-stderr"), status=0)
        self.assertEqual(runs.timeless(done.report()), Message("log-limit-wrote-more-2"))
        self.assertLess(os.path.getsize(self.path("store/latest/node-logs/n1.log")), (64 << 20) + 200)

    def test_forks_without_end(self):
        done = self.gyre(*TEST, "--nodes", "n1", "--bin", runs.built("bad-fork-bomb"), status=0)
        self.assertEqual(runs.timeless(done.report()), Message("limit-threads-threads-processes"))
        self.assertEqual(runs.processes_of(runs.built("bad-fork-bomb")), [])

    def test_exits_at_once(self):
        done = self.gyre(*TEST, "--nodes", "n1", "--bin", runs.node("bad/exits-at-once.sh"), status=1)
        self.assertEqual(runs.timeless(done.report()), Message("setup-failed-exit-ended-exit"))

    def test_script_by_a_relative_path(self):
        self.write("node.sh", "echo started >&2\nexit 3\n")
        shell = [*TEST, "--nodes", "n1", "--bin", "/bin/sh", "--"]
        Message("hint-argument-node-sh").assert_in(self.gyre(*shell, "node.sh", status=1).out)
        for arguments in (["gone.sh"], [self.path("node.sh")]):
            self.assertNotIn("Hint", self.gyre(*shell, *arguments, status=1).out)


    def test_program_that_needs_the_home_directory(self):
        echo = shutil.copy(runs.built("cpp-echo"), self.scratch)  # Nodes would not see a build below /tmp.
        self.write("node", f'#!/bin/sh\ntest -f "$HOME/conf" || exit 3\nexec {echo}\n', 0o755)
        os.mkdir(self.path("home"))
        test = (*TEST, "--nodes", "n1,n2", "--bin", "./node")
        env = dict(os.environ, HOME=self.path("home"))
        self.assertNotIn("Hint", self.gyre(*test, env=env, status=1).out)
        self.write("home/conf", "")
        Message("hint-program-needs-something").assert_in(self.gyre(*test, env=env, status=1).out)
        self.gyre(*test, "--env", "HOME", env=env, status=0)


class BadPrograms(runs.RunsTestCase):
    def complaint(self, program, status=254):
        done = self.gyre(*TEST, "--nodes", "n1", "--bin", program, status=status)
        self.assertFalse(os.path.lexists(self.path("store/latest")), "a run that never began is not stored")
        return done.err

    def test_missing(self):
        self.assertEqual(self.complaint("./missing"),
                         Message("bin-cannot-run-missing"))
        self.assertEqual(self.complaint("no-such-program"),
                         Message("bin-no-program-no"))

    def test_directory(self):
        os.mkdir(self.path("folder"))
        self.assertEqual(self.complaint("./folder"),
                         Message("bin-cannot-run-folder"))

    def test_not_executable(self):
        self.write("node.py", "#!/usr/bin/env python3\n")
        self.assertEqual(self.complaint("./node.py"),
                         Message("bin-cannot-run-node"))

    def test_no_program(self):
        self.write("node", "print('hello')\n", 0o755)
        self.assertEqual(self.complaint("./node"),
                         Message("starting-cannot-neither-program"))

        self.write("node.py", "print('hello')\n", 0o755)
        Message("give-script-first-line").assert_in(self.complaint("./node.py"))

    def test_program_with_arguments(self):
        self.write("node.py", "")
        self.assertEqual(self.complaint("python3 ./node.py --fast"),
                         Message("bin-takes-program-without"))

    def test_interpreter_missing(self):
        self.write("node", "#!/opt/none/python3\n", 0o755)
        self.assertEqual(self.complaint("./node"),
                         Message("starting-cannot-no-such-file"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
