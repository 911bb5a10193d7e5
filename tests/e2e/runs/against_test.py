#!/usr/bin/env python3
"""Sweeps that compare two programs, and the commands in reports for CI."""

import json
import re
import shutil
import subprocess
import unittest
import xml.etree.ElementTree as xml

import runs
from golden import Message

# Does ACT, if the first thing that it is asked to echo ends in an odd digit: in some seeds, and not in others.
NODE = """#!/usr/bin/env python3
import json, sys
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    if number == 1 and body["echo"][-1] in "13579":
        ACT
    body.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
SWEEP = ("sweep", "-w", "echo", "--nodes", "n1", "--time-limit", "0.5", "--seeds", "1-6")


class Against(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        for name, act in ("right", "pass"), ("wrong", "body['echo'] = 0"), ("dies", "sys.exit(3)"):
            self.write(name, NODE.replace("ACT", act), 0o755)

    @runs.long
    def test_each_sort_of_change(self) -> None:
        seeds = re.search(r", \d seeds: (.*)", self.gyre(*SWEEP, "--bin", "./wrong", status=1).out)[1].split()
        self.assertIn(len(seeds), range(2, 6))
        shutil.copy(self.path("wrong"), self.path("copy of wrong"))
        counts = {"count": len(seeds), "seeds": ", ".join(seeds), "others": 6 - len(seeds)}
        for new, old, change, status in (
                ("wrong", "right", Message("program-broke-seeds-valid", **counts), 1),
                ("right", "wrong", Message("program-mended-seeds-valid", **counts), 0),
                ("dies", "wrong", Message("program-fails-differently-seeds", **counts), 1),
                ("wrong", "copy of wrong", Message("program-fails-before-seeds", **counts), 0)):
            with self.subTest(change.name):
                out = self.gyre(*SWEEP, "--bin", f"./{new}", "--against", f"./{old}", "--ci", "github", "--junit", "r.xml",
                                status=status).out
                change.assert_in(out)
                self.assertEqual("::error" in out, status == 1)
                if status == 0:
                    Message("nothing-broke").assert_in(out)
                else:
                    Message("nothing-broke").assert_not_in(out)
                report = xml.parse(self.path("r.xml"))
                self.assertEqual(len(report.findall(".//failure")), len(seeds) * status)
                self.assertEqual(len(report.findall(".//skipped")), len(seeds) * (old == "copy of wrong"))

    def test_programs_that_never_work_pass_no_gate(self) -> None:
        Message("no-seed-valid-either").assert_in(
            self.gyre(*SWEEP, "--bin", "false", "--against", "false", status=2).out)

    def test_an_old_program_that_never_works_is_named(self) -> None:
        self.write("never", NODE.replace("13579", "0123456789").replace("ACT", "sys.exit(3)"), 0o755)
        Message("old-program-valid-no").assert_in(
            self.gyre(*SWEEP, "--bin", "./right", "--against", "./never", status=0).out)
        self.assertIn("the old version does not start", self.gyre(*SWEEP, "--bin", "./right", "--against", "false", status=254).err)

    def test_arguments_of_its_own(self) -> None:
        Message("mended").assert_in(
            self.gyre(*SWEEP, "--bin", "python3", "--against", f"python3 {self.path('wrong')}",
                      "--", self.path("right"), status=0).out)

    def test_resumed(self) -> None:
        words = (*SWEEP, "--bin", "./wrong", "--db", "r.db")
        self.gyre(*words, "--against", "./wrong", status=0)
        Message("done-before").assert_in(self.gyre(*words, "--against", "./wrong", "-o", "o", status=0).out)
        for line in map(json.loads, self.read("o").splitlines()):
            self.assertEqual(line["against"]["status"], line["status"])
        Message("fails-before").assert_in(self.gyre("sweep", "status", "r.db", status=0).out)
        Message("against").assert_in(self.gyre(*words, "--against", "./right", status=254).err)
        Message("against").assert_in(self.gyre(*words, status=254).err)

    def test_no_such_program(self) -> None:
        Message("against-cannot-run-old").assert_in(
            self.gyre(*SWEEP, "--bin", "./right", "--against", "./old",
                      status=254).err)
        Message("against-takes-program").assert_in(
            self.gyre(*SWEEP, "--bin", "./right", "--against", "", status=254).err)
        Message("not-commit").assert_in(self.gyre(*SWEEP, "--bin", "./right", "--against", "HEAD~1", status=254).err)

    @runs.long
    def test_reports_name_a_command_for_any_checkout(self) -> None:
        for program in ("./wrong",), ("python3", "--", self.path("wrong")):
            out = self.gyre(*SWEEP, "--ci", "github", "--junit", "r.xml", "--bin", *program, status=1).out
            command = re.search(r"^::error .*%0A[^%]*?(gyre test .*)", out, re.M).group(1)
            self.assertEqual(xml.parse(self.path("r.xml")).find(".//failure").text, command)
            self.assertNotIn("SCRATCH", command)
            digest = json.loads(self.read("store/latest/run.json"))["result"]["digest"]
            again = subprocess.run(f"mkdir -p other && cp wrong other && cd other && {command}", shell=True,
                                   cwd=self.scratch, capture_output=True, text=True, check=False)
            self.assertIn(digest, again.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
