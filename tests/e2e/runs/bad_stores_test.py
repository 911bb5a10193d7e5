#!/usr/bin/env python3
"""Stores that cannot be written. Needs root, to mount a small disk and fill it."""

import os
import subprocess
import unittest

import runs
from golden import Message


class BadStores(runs.RunsTestCase):
    """The verdict is given and the exit status is its, wherever the files cannot go."""

    WORDS = ("test", "-w", "broadcast", "--seed", "1", "--rate", "100", "--time-limit", "20", "--nodes", "n1,n2",
             "--json")

    def test_store_in_a_file(self):
        self.write("file", "")
        done = self.gyre(*self.WORDS, "--bin", runs.built("cpp-broadcast-flood"), "--store", "file/store", status=0)
        self.assertEqual(done.err, Message("run-cannot-file-not-directory"))
        self.assertIs(done.json()["valid"], True)
        self.assertIsNone(done.json()["store"])
        Message("seed-replay-test-broadcast").assert_in(done.out)

    def mounted(self, options):
        place = self.path("disk")
        os.mkdir(place)
        mount = subprocess.run(["mount", "-t", "tmpfs", "-o", options, "tmpfs", place], capture_output=True,
                               check=False)
        if mount.returncode != 0:
            self.skipTest(f"SKIPPED: cannot mount a small disk: {mount.stderr.decode()}")
        self.addCleanup(subprocess.run, ["umount", place], check=True)
        return place

    def test_full_disk(self):
        disk = self.mounted("size=200k")
        done = self.gyre(*self.WORDS, "--bin", runs.built("cpp-broadcast-flood"), "--store", "disk", status=0)
        self.assertEqual(done.err, Message("run-not-stored-cannot"))
        self.assertIs(done.json()["valid"], True)
        self.assertIsNone(done.json()["store"])
        self.assertEqual(os.listdir(f"{disk}/broadcast"), [], "what was half written is removed")

    def test_read_only_disk(self):
        self.mounted("ro")
        done = self.gyre(*self.WORDS, "--bin", runs.built("cpp-broadcast-flood"), "--store", "disk", status=0)
        self.assertEqual(done.err, Message("run-cannot-disk-broadcast-read"))
        self.assertIs(done.json()["valid"], True)


if __name__ == "__main__":
    unittest.main(verbosity=2)
