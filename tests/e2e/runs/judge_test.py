#!/usr/bin/env python3
"""A replay passes only if it has exercised the saved failure, with the current checkout, and in fresh seeds too."""

import json
import shutil
import unittest

import runs
from stack import StackTestCase

GIT = "git -c user.name=a -c user.email=a@example.com"
# The bug: each full batch loses its first note.
SERVER = """#!/usr/bin/python3 -BS
import json, sys
BATCH = 3
notes = []
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok"}
    if body["type"] == "add":
        notes.append(body["text"])
        reply["slot"] = len(notes) - 1
        if len(notes) % BATCH == 0 and "--safe" not in sys.argv:
            notes[-BATCH] = ""
    elif body["type"] == "get":
        reply["text"] = notes[body["at"]]
    elif body["type"] != "init":
        reply = {"type": "error", "code": 20}
    print(json.dumps({"src": "n0", "dest": message["src"], "body": {**reply, "in_reply_to": body["msg_id"]}}), flush=True)
"""
WORKLOAD = """#!/usr/bin/python3 -BS
import gyre
class Notes(gyre.Workload):
    def generate(self, draw):
        added = draw.earlier("add")
        return {"f": "get", "at": added["result"]["slot"]} if added and draw.integer(0, 1) else {"f": "add", "who": "ann", "text": "x"}
    def check(self, history):
        for op in history:
            if op["f"] == "get" and op["outcome"] == "ok" and not op["result"]["text"]:
                raise gyre.Violation("a note is lost", op)
            if op["f"] == "get" and op["outcome"] == "ok" and op["result"]["text"] != "x":
                raise gyre.Violation("a note has changed", op)
gyre.main(Notes)
"""
TOML = '[ci]\nworkload = "./notes.py"\nbin = "./built.py"\nprepare = "cp server.py built.py"\nnode-count = 1\nrate = 100\ntime-limit = 1\n'
SUITE = """import os, unittest
class Draw(unittest.TestCase):
    def test_coin(self):
        coin = os.urandom(1)[0]
        self.assertTrue(coin < 128)
    def test_other(self):
        pass
"""


class Judge(StackTestCase):
    def answer_after(self, edit, status, words="seeds/bug.json"):
        """Replays after the edit, which is a shell command, and then undoes it."""
        result = json.loads(self.sh(f"{edit} && gyre replay {words} --jobs 1 --json", status).splitlines()[-1])
        self.sh("git checkout -q .")
        return result.get("files", [result])[0]

    def save(self, find):
        self.sh(f"git init -q && git add . && {GIT} commit -qm bug && ({find}; gyre save store/latest seeds/bug.json --regression --nearby 0)"
                " && git add seeds")

    @runs.long
    def test_a_workload(self):
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)
        for name, text in ("server.py", SERVER), ("notes.py", WORKLOAD), ("gyre.toml", TOML):
            self.write(name, text, 0o755)
        self.env["UNUSED"] = "an unused value"
        self.save("gyre test ci --seed 1; gyre shrink --jobs 1 --time-budget 600")
        text = self.read("seeds/bug.json")
        self.assertLess(len(text), 4096)
        self.assertNotRegex(text, f"UNUSED|/usr/lib|{self.scratch}")
        self.write("seeds/bug.json", json.dumps(json.loads(text), sort_keys=True))
        self.assertIn("Reproduced: digest", self.sh("gyre replay seeds/bug.json --strict", 1))

        fix = """echo 'args = ["--safe"]' >>gyre.toml"""
        passed = self.answer_after(fix, 0)
        self.assertEqual((passed["answer"], passed["variants"]["evidence"], passed["variants"]["fresh_seeds"]), ("passes", "strong", 8))
        weak = self.answer_after(fix, 0, "seeds/bug.json --nearby 0")
        self.assertIn("a note is lost", self.sh(f"{weak['variants']['sweep']} --jobs 1 --stop-after 1", 1))
        few = "seeds/bug.json --nearby 3"
        larger = self.answer_after("sed -i 's/BATCH = 3/BATCH = 4/' server.py", 1, few)
        self.assertEqual((larger["answer"], larger["variants"]["passed"]), ("still-fails", 3))
        renamed = self.answer_after(f"{fix} && sed -i s/slot/place/ server.py notes.py", 4, "seeds --nearby 1")
        self.assertIn("has the field 'slot'", renamed["variants"]["not_exercised"])
        self.assertEqual(self.answer_after("sed -i s/get/fetch/ server.py", 2, few)["answer"], "not-exercised")
        self.assertEqual(self.answer_after("""sed -i 's/= ""/= "y"/' server.py""", 125, f"{few} --bisect")["answer"], "fails-differently")
        self.assertIn("gyre.toml", self.sh("echo nonsense >>gyre.toml; gyre replay seeds", 254))

    @runs.long
    def test_a_suite(self):
        self.write("test_draw.py", SUITE)
        self.save("gyre run --jobs 1 --late 0 --time-budget 600 -- python3 -BS -m unittest")
        for edit, status, answer in (("s/< 128/< 256/", 0, "passes"), ("s/< 128/>= 128/", 1, "fails-differently"),
                                     ("s/coin = .*/self.skipTest(0)/", 2, "not-exercised"), ("s/test_coin/coin/", 2, "not-exercised")):
            with self.subTest(edit):
                self.assertEqual(self.answer_after(f"sed -i '{edit}' test_draw.py", status, "seeds/bug.json --nearby 6")["answer"], answer)

    def test_a_seed_file_in_a_team(self):
        self.write("test.sh", 'ls . seeds >&2; [ "$ENGINE" = batched ] || exit 0\necho "error: lost"; exit 1\n')
        self.save("export ENGINE=batched; gyre run --seed 1 -- sh test.sh")
        saved = self.read("seeds/bug.json")
        self.sh("gyre save store/latest seeds/orders/more.json --nearby 0 && gyre save store/latest seeds/bug.json --update --nearby 0")
        printed = self.sh("gyre replay seeds --strict", 4)
        self.assertRegex(printed, "bug.json .* should be valid; reproduced\nseeds/orders/more.json .* as expected; reproduced\n")
        self.sh("git worktree add -q --detach home/second && cd home/second && echo >test.sh && gyre replay ../../seeds/bug.json --nearby 1")
        self.write("seeds/bug.json", saved.replace('"seed": 1', '"seed": 2'))
        self.assertIn("the scenario in the seed file", self.sh("gyre replay seeds/bug.json", 1))
        for old, new, error in (('"anomaly": null', '"anomaly": null,\n"valid": false', "bug.json:6: the field 'valid' appears twice"),
                                ('"valid": true', '"valid": yes', "bug.json:4: not valid JSON after the field 'valid'")):
            self.write("seeds/bug.json", saved.replace(old, new, 1))
            self.assertIn(error, self.sh("gyre replay seeds/bug.json", 254))
        self.write("seeds/bug.json", saved)
        self.write("test.sh", "echo error: other; exit 1")
        self.sh("gyre save --update seeds/bug.json --nearby 1", 3)
        self.write("test.sh", "")
        for command in "shrink", "bisect":
            self.sh(f"gyre {command}", 3)
        self.assertEqual(self.read("seeds/bug.json"), saved)

    def test_a_crash_without_operations_passes_once_it_is_fixed(self):
        self.write("node", f"#!/bin/sh\n(sleep 0.5; kill -ABRT $$) &\nexec {runs.built('cpp-echo')}\n", 0o755)
        self.save(f"gyre test -w echo --bin ./node --node-count 1 --time-limit 1 --seed 1 -- {runs.built('cpp-echo')}; gyre shrink --time-budget 600")
        self.assertEqual(json.loads(self.read("seeds/bug.json"))["config"]["operations"], [])
        self.answer_after("sed -i /ABRT/d node", 0, "seeds/bug.json --nearby 0")

    def test_two_saves_cannot_take_one_name(self):
        self.sh("gyre run --seed 1 -- false", 1)
        printed = self.sh("for i in 1 2 3; do gyre save store/latest a.json --nearby 0 & done; wait")
        self.assertEqual(printed.count("Saved as"), 1)


if __name__ == "__main__":
    unittest.main()
