#!/usr/bin/env python3
"""What earlier releases stored opens with every command that reads it, and can be run again."""

import glob
import json
import os
import sqlite3
import subprocess
import sys
import tarfile
import unittest
from pathlib import Path

STORED = os.path.dirname(os.path.abspath(__file__))
sys.path += [f"{STORED}/../runs", f"{STORED}/../web"]

import runs  # noqa: E402
import serving  # noqa: E402
from golden import Message  # noqa: E402

RELEASES = sorted(glob.glob(f"{STORED}/*.tar.xz"))
# Parts of larger stores, which also have runs of containers, servers and `gyre run`. Only lin-kv has its program.
# Directories, the kernel and the CPU are placeholders. The manifests lack system files, and the runs lack `calls`.
EXCERPTS = sorted(glob.glob(f"{STORED}/excerpts/*.tar.xz"))
MADE_IN = "/tmp/gyre-stored"  # where the runs had their program
STATUS = {True: 0, False: 1, "unknown": 2}
SWEEP = ("sweep", "-w", "lin-kv", "--bin", "./node.py", "--node-count", "2", "--time-limit", "1", "--concurrency", "4n", "--keep", "0")


class Stored(runs.RunsTestCase):
    def open(self, archive):
        """What a release stored, in a new scratch directory."""
        self.setUp()
        with tarfile.open(archive) as tar:
            tar.extractall(self.scratch)
        self.move_here()

    def move_here(self):
        """Programs are named by their whole path, which is another one here."""
        for name in glob.glob(f"{self.scratch}/**/*.json*", recursive=True):
            if os.path.isfile(name):
                self.write(name, self.read(name).replace(MADE_IN, self.scratch))
        for name in ("sweep.db", "part.db"):
            with sqlite3.connect(self.path(name)) as db:
                db.execute("UPDATE about SET value = replace(value, ?, ?)", (MADE_IN, self.scratch))
                db.execute("UPDATE seeds SET line = replace(line, ?, ?)", (MADE_IN, self.scratch))

    def stored_runs(self):
        for record in sorted(glob.glob(f"{self.scratch}/store/*/*/run.json")):
            run = os.path.relpath(os.path.dirname(record), self.scratch)
            yield run, json.loads(self.read(record))["result"]

    def test_each_run_is_read_by_all(self):
        for archive in RELEASES:
            with self.subTest(os.path.basename(archive)):
                self.open(archive)
                stored = list(self.stored_runs())
                self.assertEqual(sorted(str(result["anomaly"]) for _, result in stored),
                                 ["None", "bad-line", "exit", "nonlinearizable"])
                for run, result in stored:
                    told = self.gyre("explain", run, status=0).out
                    if result["valid"]:
                        Message("nothing-wrong").assert_in(told)
                    else:
                        self.assertIn("# ", told)
                    self.assertRegex(self.gyre("journal", run, status=0).out, r"\n +\S+  phase     end\n")
                    self.gyre("journal", "--connections", run, status=0)
                    checked = self.gyre("check", "--json", run)
                    self.assertIn(checked.json()["valid"], (True, result["valid"]), str(checked))
                    self.gyre("plot", run, status=0)
                    self.assertEqual(self.gyre("diff", run, run, status=0).out, Message("two-runs-same"))

    def test_each_run_can_be_done_again(self):
        for archive in RELEASES:
            with self.subTest(os.path.basename(archive)):
                self.open(archive)
                for run, result in self.stored_runs():
                    again = self.gyre("replay", run, "--strict", status=STATUS[result["valid"]])
                    Message("rules-changed-not-compared").assert_in(again.out)
                    self.gyre("save", run, "again.json", "--update" if os.path.exists(self.path("again.json")) else "--story=kept", status=0)
                    kept = self.gyre("replay", "again.json", status=STATUS[result["valid"]]).out
                    Message("expected-4").assert_in(kept)
                seeds = self.gyre("replay", "seeds", "--strict", status=0)
                Message("seeds-expected-2").assert_in(seeds.out)
                wrong = next(run for run, result in self.stored_runs() if result["anomaly"] == "nonlinearizable")
                for search in ("shrink", "bisect"):
                    done = self.gyre(search, wrong, "--time-budget", "1", "--store", "searched")
                    self.assertIn(done.status, (0, 1, 2), str(done))
                    Message("rules-changed-run-recorded").assert_in(done.out)

    def test_excerpts_open(self):
        self.assertTrue(EXCERPTS)
        for archive in EXCERPTS:
            with self.subTest(os.path.basename(archive)):
                self.open(archive)
                records = glob.glob(f"{self.scratch}/**/run.json", recursive=True)
                self.assertGreaterEqual(len(records), 2)
                for run in map(os.path.dirname, records):
                    self.gyre("explain", run, status=0)
                    self.assertRegex(self.gyre("journal", run, status=0).out, r"\n +\S+  phase     end\n")
                self.gyre("check", "store", status=1)
                self.gyre("replay", "seeds", status=0)
                self.gyre("merge", "all.db", "sweep.db", "part.db", "sweep.jsonl", status=0)

    def test_the_web_page_has_them(self):
        for archive in RELEASES:
            with self.subTest(os.path.basename(archive)):
                self.open(archive)
                server = serving.Server(self.path("store"))
                try:
                    listed = server.json("/api/runs")[1]["runs"]
                    self.assertEqual(len(listed), 4)
                    for run, _ in self.stored_runs():
                        for part in ("run", "overview", "story"):
                            self.assertEqual(server.json(f"/api/{part}/{run.removeprefix('store/')}")[0], 200, (part, run))
                    self.assertEqual(len(server.json("/api/sweeps")[1]["programs"]), 1)
                finally:
                    server.stop()

    def test_a_read_only_store_opens_and_stays_as_it_is(self):
        def contents():
            return {path: path.read_bytes() for path in Path(self.scratch).rglob("*") if path.is_file()}

        for archive in RELEASES:
            with self.subTest(os.path.basename(archive)):
                self.open(archive)
                run = next(run for run, result in self.stored_runs() if result["anomaly"] == "exit")
                self.write(f"{run}/story.json", '{"stories":[]}')  # a cache without a version
                before = contents()
                subprocess.run(["chmod", "-R", "a-w", self.scratch], check=True)
                self.addCleanup(subprocess.run, ["chmod", "-R", "u+w", self.scratch], check=True)
                self.assertIn("out of echoes", self.gyre("explain", run, status=0).out)
                self.assertIn("out of echoes", self.gyre("journal", run, status=0).out)
                self.gyre("check", "store", status=1)
                self.gyre("replay", "seeds", status=0)
                self.assertEqual(len(self.gyre("sweep", "show", "sweep.db").out.splitlines()), 3)
                server = serving.Server(self.path("store"))
                try:
                    self.assertTrue(server.json(f"/api/story/{run.removeprefix('store/')}")[1]["stories"])
                finally:
                    server.stop()
                self.assertEqual(contents(), before)

    def test_a_newer_format_is_named(self):
        self.open(RELEASES[0])
        run, _ = next(self.stored_runs())
        for name in (f"{run}/run.json", "seeds/valid.json"):
            self.write(name, json.dumps({**json.loads(self.read(name)), "format": 99}))
        self.write("sweep.jsonl", '{"format": 99}\n')
        with sqlite3.connect(self.path("sweep.db")) as db:
            db.execute("""UPDATE about SET value = '{"format": 99}' WHERE name = 'config'""")
        for words in (("explain", run), ("replay", "seeds/valid.json"), ("sweep", "status", "sweep.db"),
                      ("merge", "all.db", "sweep.jsonl")):
            Message("newer-format").assert_in(self.gyre(*words, status=254).err)

    def test_a_sweep_goes_on_and_takes_parts(self):
        for archive in RELEASES:
            with self.subTest(os.path.basename(archive)):
                self.open(archive)
                for word in ("status", "failures", "coverage", "show"):
                    self.assertIn(self.gyre("sweep", word, "sweep.db").status, (0, 1), word)
                merged = self.gyre("merge", "all.db", "sweep.db", "part.db", "sweep.jsonl", status=0)
                self.assertEqual(merged.out, Message("seeds-them-new-came-3"))
                resumed = self.gyre(*SWEEP, "--rate", "60", "--seeds", "1-6", "--db", "all.db", "--out", "out.jsonl", status=1)
                self.assertRegex(resumed.out, r"\n6 seeds: ")
                lines = [json.loads(line) for line in self.read("out.jsonl").splitlines()]
                self.assertEqual(sorted(line["seed"] for line in lines), [1, 2, 3, 4, 5, 6])
                # The same seeds under today's rules are other runs, and no contradiction.
                self.gyre(*SWEEP, "--rate", "60", "--seeds", "1-2", "--db", "today.db", status=1)
                self.assertEqual(self.gyre("merge", "all.db", "today.db", status=0).err, "")
                refused = self.gyre(*SWEEP, "--rate", "7", "--seeds", "1-6", "--db", "sweep.db", status=254)
                Message("sweep-db-holds-seeds").assert_in(refused.err)


if __name__ == "__main__":
    unittest.main(verbosity=2)
