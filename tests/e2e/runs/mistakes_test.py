#!/usr/bin/env python3
"""The mistakes that people make in their first node, each made on purpose: the message names it, the cause first."""

import os
import re
import shutil
import subprocess
import unittest

import runs
from golden import Message

# What tests/e2e/runs/first_node.py does wrong, workload and options, exit status, what is said.
MISTAKES = [
    ("no-flush", "echo", 1, Message("setup-failed-read-init-2")),
    ("no-loop", "echo", 1, Message("setup-failed-read-stdin-loop")),
    ("ignores", "echo", 1, Message("no-success-no-echo")),
    ("same-ends", "echo", 1, Message("bad-line-client-though-reply-2")),
    ("no-newline", "echo", 1, Message("setup-failed-without-newline-end")),
    ("no-reply-to", "echo", 1, Message("setup-failed-no-reply-set")),
    ("reply-to-text", "echo", 1, Message("setup-failed-string-set-reply")),
    ("reply-to-one", "echo", 1, Message("setup-failed-another-request-set")),
    ("dict", "echo", 1, Message("setup-failed-object-not-json")),
    ("indented", "echo", 1, Message("setup-failed-only-beginning")),
    ("empty-line", "echo", 1, Message("bad-line-wrote-empty-2")),
    ("debug", "echo", 1, Message("bad-line-sending-init-ok")),
    ("sleeps", "echo --time-limit 10", 1, Message("reader-sleeps")),
    ("waits", "echo --time-limit 10", 1, Message("reader-waits")),
    ("misspells", "echo", 1, Message("unknown-destination-lin-kv-no-2")),
    ("text", "g-set", 1, Message("returned-element-nobody-added")),
    ("text", "lin-kv --nodes n1", 1, Message("key-become-later-read-2")),
    ("twice", "echo", 0, Message("second-reply-sent-type")),
    ("forgets", "broadcast --rate 20 --p-loss 0.05", 1, Message("element-stored-lost-element-lost")),
    ("refuses", "unique-ids --time-limit 10 --recover-within 0", 0, Message("warning-says-little-hardly")),
    ("polls", "echo --nodes n1", 0, Message("busy-loop-asked-times-2")),
]


def comparable(text):
    """Without what hangs on how often a version of Python reads the clock."""
    return re.sub(r"(ops|polled for input) \d+( to \d+)?", lambda match: re.sub(r"\d+", "N", match.group()), runs.timeless(text))


class Mistakes(runs.RunsTestCase):
    @runs.long
    def test_each_is_named(self):
        for fault, words, status, report in MISTAKES:
            with self.subTest(fault):
                workload, *given = words.split()
                options = {"--rate": "5", "--time-limit": "5", "--nodes": "n1,n2,n3"}
                options.update(zip(given[::2], given[1::2]))
                done = self.gyre("test", "--seed", "1", "-w", workload, *(word for pair in options.items() for word in pair),
                                 "--bin", os.path.join(runs.HERE, "first_node.py"), "--", fault, status=status)
                self.assertEqual(comparable(done.report()), report)


class Commands(runs.RunsTestCase):
    @runs.long
    def test_printed_ones_work_when_pasted(self):
        """Also where PATH has no gyre: then it has the name by which it was called."""
        os.symlink(runs.GYRE, self.path("mine"))
        os.mkdir(self.path("aside"))
        without = dict(os.environ, PATH="/usr/bin:/bin")
        words = ["test", "-w", "echo", "--seed", "1", "--time-limit", "1", "--bin", os.path.join(runs.HERE, "first_node.py"),
                 "--", "debug"]
        for program, name, env in ((runs.GYRE, "gyre", None), ("./mine", "./mine", without),
                                   ("aside/../mine", "./mine", without)):
            with self.subTest(name):
                said = subprocess.run([program, *words], cwd=self.scratch, env=env, capture_output=True, text=True,
                                      check=False).stdout
                place = re.search(r" replay (\S+)", said).group(1)
                Message("everything-store-latest-results-2", name=name, place=place).assert_in(said)
                for command, status in ((f"{name} journal", 0), (f"{name} explain", 0), (f"{name} replay {place}", 1)):
                    self.assertEqual(self.pasted(command, env), status)

    def pasted(self, command, env=None):
        """The exit status of a command that a shell is given."""
        done = subprocess.run(["sh", "-c", command], cwd=self.scratch, env=env, capture_output=True, text=True, check=False)
        return done.returncode

    @runs.long
    def test_they_name_a_run_that_is_not_the_last_one_here(self):
        words = ["test", "-w", "echo", "--seed", "1", "--time-limit", "1", "--bin", os.path.join(runs.HERE, "first_node.py")]
        elsewhere = self.gyre(*words, "--store", "a store", "--", "debug", status=1).out
        Message("every-message-journal-store").assert_in(elsewhere)
        Message("web-page-serve-store").assert_in(elsewhere)
        self.assertEqual(self.pasted(f"{runs.GYRE} journal 'a store/latest'"), 0)
        self.assertEqual(self.gyre("explain", "a store", status=0).out, self.gyre("explain", "a store/latest").out)
        self.gyre("shrink", "--store", "a store", status=1)
        several = self.gyre(*words, "--test-count", "2", "--", "debug", status=1).out
        first, last = re.findall(r": gyre explain(.*)\n", several)
        self.assertEqual((first, last), (" " + re.search(r"replay (\S+)", several).group(1), ""))
        shutil.rmtree(self.path("store"))
        self.assertEqual(self.gyre("explain", status=254).err, Message("run-no-explain-dir"))

    def test_options_of_a_neighbour(self) -> None:
        Message("seeds-belongs-run-sweep").assert_in(self.gyre("test", "--seeds", "1-3", status=254).err)
        Message("faults-chance-nemesis-kill").assert_in(
            self.gyre("test", "-w", "echo", "--bin", "true", "--faults", "kill,partition", status=254).err)


if __name__ == "__main__":
    unittest.main(verbosity=2)
