#!/usr/bin/env python3
"""Runs that are kept: saved to a file, replayed with the same program, with another, and a directory of them at once."""

import json
import os
import re
import shutil
import unittest

import runs
from golden import Message

FLOOD = ("test", "-w", "broadcast", "--seed", "7", "--time-limit", "3", "--rate", "20", "--latency", "10")


class Seeds(runs.RunsTestCase):
    def save(self, program, name, *options, status):
        """A run of a copy of `program`, kept; the copy lies beside the folder of seeds."""
        shutil.copy(program, self.path(name))
        self.gyre(*FLOOD, "--bin", f"./{name}", *options, status=status)
        return self.gyre("save", "store/latest", f"seeds/{name}.json", "--story", f"What {name} does.", status=0)

    def test_a_kept_run_is_told_and_reproduced(self):
        saved = self.save(runs.built("cpp-broadcast-no-gossip"), "node", status=1)
        self.assertEqual(saved.out, Message("saved-seeds-invalid-lost-replay"))
        kept = json.loads(self.read("seeds/node.json"))
        self.assertEqual((kept["story"], kept["expect"], kept["config"]["bin"]),
                         ("What node does.", {"valid": False, "anomaly": "lost"}, "../node"))
        self.assertNotIn(self.scratch, self.read("seeds/node.json"))
        again = self.gyre("replay", "seeds/node.json", "--strict", status=1)
        Message("seed-replay-replay-seeds", digest=kept["result"]["digest"]).assert_in(again.out)
        twice = self.gyre("save", "store/latest", "seeds/node.json", status=254)
        self.assertEqual(twice.err, Message("seeds-node-json-exists"))

    def test_another_run_takes_its_place(self):
        self.save(runs.built("cpp-broadcast-no-gossip"), "node", status=1)
        shutil.copy(runs.built("cpp-broadcast"), self.path("node"))
        self.gyre(*FLOOD, "--bin", "./node", status=0)
        updated = self.gyre("save", "store/latest", "seeds/node.json", "--update", status=0)
        self.assertEqual(updated.out, Message("saved-seeds-valid-no-longer"))
        kept = json.loads(self.read("seeds/node.json"))
        self.assertEqual((kept["story"], kept["expect"]), ("What node does.", {"valid": True, "anomaly": None}))
        self.gyre("replay", "seeds/node.json", "--strict", status=0)
        self.gyre("save", "store/latest", "seeds/node.json", "--update", "--story", "It is mended.", status=0)
        self.assertEqual(json.loads(self.read("seeds/node.json"))["story"], "It is mended.")
        self.assertEqual(self.gyre("save", "store/latest", "none.json", "--update", status=254).err,
                         Message("cannot-open-none-json"))

    def test_the_folder_may_move_and_the_program_change(self):
        self.save(runs.built("cpp-broadcast-no-gossip"), "node", status=1)
        os.makedirs(self.path("elsewhere"))
        for name in ("seeds", "node"):
            shutil.move(self.path(name), self.path("elsewhere"))
        Message("reproduced-digest").assert_in(self.gyre("replay", "elsewhere/seeds/node.json", status=1).out)
        # Mended: it runs, and is told to be another.
        shutil.copy(runs.built("cpp-broadcast"), self.path("elsewhere/node"))
        mended = self.gyre("replay", "elsewhere/seeds/node.json", status=0)
        Message("changed-since-elsewhere-node").assert_in(mended.out)
        os.remove(self.path("elsewhere/node"))
        self.gyre("replay", "elsewhere/seeds/node.json", status=254)

    def test_program_and_arguments_may_be_given(self):
        echo = ("test", "-w", "echo", "--seed", "1", "--node-count", "1", "--time-limit", "1")
        self.gyre(*echo, "--bin", runs.node("bad/exec-wrapper.sh"), "--", runs.built("cpp-echo"), status=0)
        self.gyre("save", "store/latest", "echo.json", status=0)
        self.assertIn(f"{os.path.relpath(runs.built('cpp-echo'), self.scratch)}", self.read("echo.json"))
        self.gyre("replay", "echo.json", "--strict", status=0)
        wrong = runs.node("bad/wrong-echo.py")
        given = self.gyre("replay", "echo.json", "--", wrong, status=1)
        Message("seed-replay-program-decisions", wrong=wrong).assert_in(given.out)
        Message("seed-replay-json-bin", wrong=wrong).assert_in(
            self.gyre("replay", "echo.json", "--bin", wrong, status=1).out)

    def test_bisect_statuses(self):
        self.save(runs.built("cpp-broadcast-no-gossip"), "node", status=1)
        for program, status in [(runs.built("cpp-broadcast"), 0), (runs.built("cpp-broadcast-no-gossip"), 1),
                                ("./nowhere", 125), (runs.node("bad/never-answers-init.sh"), 125),
                                (runs.node("bad/exits-at-once.sh"), 125), (runs.built("bad-spins"), 125)]:
            with self.subTest(program):
                done = self.gyre("replay", "--bisect", "seeds/node.json", "--bin", program, status=status)
                self.assertEqual(["commit is good" in done.out, "commit is bad" in done.out], [status == 0, status == 1])

    def test_a_directory_of_them(self):
        self.save(runs.built("cpp-broadcast"), "right", status=0)
        self.save(runs.built("cpp-broadcast-no-gossip"), "wrong", status=1)
        for jobs in ("1", "2"):
            everything = self.gyre("replay", "seeds/", "--strict", "--jobs", jobs, status=0)
            self.assertEqual(everything.out, Message("seeds-right-reproduced-seeds"))
        # Rebuilt, with the same verdict: told, and no failure.
        with open(self.path("right"), "ab") as file:
            file.write(b"a few bytes more, as another linker may write")
        rebuilt = self.gyre("replay", "seeds", status=0)
        Message("seeds-right-seeds-wrong-json").assert_in(rebuilt.out)
        # Another program: a verdict that is not expected.
        shutil.copy(runs.built("cpp-broadcast"), self.path("wrong"))
        mended = self.gyre("replay", "seeds", status=4)
        Message("seeds-wrong-not-expected-invalid").assert_in(mended.out)
        Message("seeds-expected-not-expected").assert_in(mended.out)
        seed = json.loads(self.read("seeds/wrong.json"))
        self.write("seeds/wrong.json", json.dumps(dict(seed, expect={"valid": True, "anomaly": None})))
        Message("seeds-expected").assert_in(self.gyre("replay", "seeds", status=0).out)

    def test_what_a_node_did_wrong_is_reproduced(self):
        self.gyre("test", "-w", "echo", "--seed", "1", "--node-count", "1", "--time-limit", "1", "--bin",
                  runs.node("bad/prints-text.py"), status=1)
        self.gyre("save", "store/latest", "seeds/prints.json", status=0)
        Message("reproduced-digest").assert_in(self.gyre("replay", "seeds/prints.json", "--strict", status=1).out)

    def test_other_rules_than_today(self):
        self.save(runs.built("cpp-broadcast"), "right", status=0)
        self.save(runs.built("cpp-broadcast-no-gossip"), "wrong", status=1)
        for name in ("right", "wrong"):
            seed = json.loads(self.read(f"seeds/{name}.json"))
            self.write(f"seeds/{name}.json", json.dumps(dict(seed, rules=1, result=dict(seed["result"], digest="0" * 32))))
        again = self.gyre("replay", "seeds/wrong.json", "--strict", status=1)
        Message("rules-changed-expected-invalid").assert_in(again.out)
        self.assertEqual(self.gyre("replay", "seeds", "--strict", status=0).out,
                         Message("seeds-right-digests-not-compared"))
        # A failure need not come again; but what is expected to be right must be right.
        shutil.copy(runs.built("cpp-broadcast"), self.path("wrong"))
        self.assertEqual(self.gyre("replay", "seeds/wrong.json", status=0).out.splitlines()[-2], Message("formerly-invalid-lost"))
        Message("seeds-wrong-formerly-invalid").assert_in(self.gyre("replay", "seeds", status=0).out)
        shutil.copy(runs.built("cpp-broadcast-no-gossip"), self.path("right"))
        Message("seeds-right-json-invalid").assert_in(self.gyre("replay", "seeds", status=4).out)

    def test_a_directory_in_which_something_is_wrong(self):
        self.save(runs.built("cpp-broadcast"), "right", status=0)
        kept = self.read("seeds/right.json")
        self.write("seeds/other.json", kept.replace(json.loads(kept)["result"]["digest"], "0" * 32))
        self.write("seeds/junk.json", "{}")
        self.write("seeds/gone.json", kept.replace('"../right"', '"../gone"'))
        self.write("seeds/README.md", "is none of them")
        everything = self.gyre("replay", "seeds", status=254)
        self.assertEqual(everything.out, Message("seeds-gone-json-program"))
        os.remove(self.path("seeds/junk.json"))
        os.remove(self.path("seeds/gone.json"))
        self.gyre("replay", "seeds", status=3)
        refused = self.gyre("replay", "seeds", "--bin", "./right", status=254)
        self.assertEqual(refused.err, Message("seeds-directory-seed-files"))

    def test_a_run_that_was_cut_short_is_not_kept(self):
        self.gyre("test", "-w", "echo", "--seed", "1", "--node-count", "1", "--step-wall-limit", "1", "--bin",
                  runs.built("bad-spins"), status=2)
        refused = self.gyre("save", "store/latest", "x.json", status=254)
        self.assertEqual(re.sub(r"echo/\S+", "echo/X", refused.err), Message("run-store-latest-cut"))

    def test_stored_decisions_do_the_same_run(self):
        first = self.gyre(*FLOOD, "--p-loss", "0.1", "--bin", runs.built("cpp-broadcast"), status=0)
        again = self.gyre("replay", "store/latest", "--override", "store/latest/decisions.jsonl", status=0)
        self.assertEqual(again.out.splitlines()[-1], Message("reproduced-digest-5", digest=first.digest()))
        # All of a kind: no operation but one, and every message as slow as the other.
        operation = next(line for line in self.read("store/latest/decisions.jsonl").splitlines() if "operation" in line)
        self.write("one", '{"kind": "operation", "key": "*", "value": 0}\n' + operation +
                   '\n{"kind": "delay", "key": "*", "value": 3000000}\n')
        one = self.gyre("replay", "store/latest", "--override", "one")
        self.assertIn("\n  operations  1 (", one.out)
        Message("override-matched-nothing").assert_not_in(one.out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
