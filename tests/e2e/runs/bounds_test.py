#!/usr/bin/env python3
"""Things that grow: the store, the unpacked packs and the number of nodes."""

import glob
import os
import re
import resource
import subprocess
import unittest

import runs


def make_sparse_file(path, gibibytes):
    with open(path, "wb") as file:
        file.truncate(gibibytes << 30)


class Bounds(runs.RunsTestCase):
    def test_a_large_store_is_reported_once_with_a_way_to_prune_it(self):
        def run():
            return self.gyre("run", "--seed", 1, "--", "false", status=1).err

        self.assertEqual(run(), "")
        old = os.path.realpath(self.path("store/latest"))
        make_sparse_file(f"{old}/large", 3)
        os.utime(old, (0, 0))
        os.remove(self.path("store/.latest-headroom"))  # as in a store of an earlier release
        command = re.search(r"3 GiB.*?(find .*)", " ".join(run().split()))[1]
        self.assertEqual((run(), os.path.exists(old)), ("", True))
        subprocess.run(command, shell=True, cwd=self.scratch, check=True)
        self.assertEqual((os.path.exists(old), len(glob.glob(self.path("store/*/*T*")))), (False, 2))

    def test_the_oldest_unpacked_packs_are_removed(self):
        os.mkdir(self.path("project"))
        env = {**os.environ, "GYRE_IMAGES": self.path("images")}
        self.scratch = self.path("project")
        self.gyre("run", "--seed", 1, "--", "false", status=1)
        self.gyre("pack", "store/latest", "a.pack", env=env, status=0)
        for name, seconds in ("oldest", 1), ("older", 2):
            os.makedirs(place := f"{env['GYRE_IMAGES']}/packs/{name}")
            make_sparse_file(f"{place}/large", 3)
            os.utime(place, (seconds, seconds))
        self.gyre("replay", "a.pack", env=env, status=1)
        self.assertEqual([os.path.basename(path) for path in glob.glob(f"{env['GYRE_IMAGES']}/packs/old*")], ["older"])

    def test_nodes_that_cannot_start_are_refused(self):
        done = subprocess.run([runs.GYRE, "test", "-w", "echo", "--bin", "/bin/cat", "--node-count", "1000"], cwd=self.scratch,
                              preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (1024, 1024)),
                              capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, os.listdir(self.scratch)), (254, []))
        self.assertIn("ulimit -Hn", done.stderr)

    def test_a_signal_ends_the_start_of_many_nodes(self):
        words = [runs.GYRE, "test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--node-count", "600"]
        with subprocess.Popen(words, cwd=self.scratch, stdout=subprocess.PIPE, text=True) as gyre:
            gyre.stdout.readline()
            gyre.terminate()
            self.assertNotIn("UNKNOWN", gyre.stdout.read())
        self.assertEqual(gyre.returncode, 130)


if __name__ == "__main__":
    unittest.main()
