#!/usr/bin/env python3
"""Probes (sim/base/probe.h): the records of gyre's workers, and the list that tests/hygiene/tiers/probes.py makes of them."""

import os
import subprocess
import unittest

import runs

TIERS = os.path.join(runs.ROOT, "tests/hygiene/tiers")
# Makes so many system calls that they are charged.
PROGRAM = """import os
assert not any("PROBES" in name for name in os.environ)
for _ in range(3000):
    os.stat(".")
"""
COMMAND = ("--date", "2031-05-17", "--", "/usr/bin/python3", "-BS", "calls.py")


class Probes(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        os.mkdir(self.path("project"))
        os.mkdir(self.path("probes"))
        self.write("project/calls.py", PROGRAM)

    def run_gyre(self, *options: str, **variables: str) -> runs.Done:
        words = [f"{TIERS}/measure", runs.GYRE, "run", *options, *COMMAND]
        done = subprocess.run(words, cwd=self.path("project"), env={"PATH": os.environ["PATH"], **variables},
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return runs.Done(words, done.returncode, done.stdout, done.stderr)

    def test_the_list_names_the_command_whose_workers_reached_a_probe(self) -> None:
        self.run_gyre("--seeds", "2", "--jobs", "2", GYRE_PROBES=self.path("probes"))
        table = subprocess.check_output([f"{TIERS}/probes.py", self.path("probes")], text=True)
        self.assertRegex(table, r"(?m)^ +1  work: calls are charged \(sim/\S+\): gyre run --seeds 2 .* calls.py$")
        self.assertRegex(table, r"(?m)^ +0  episodes: an upgrade \(sim/\S+\): NOT REACHED$")

    def test_probes_change_no_digest(self) -> None:
        without = self.run_gyre("--seed", "1", "--json").json()
        probed = self.run_gyre("--seed", "1", "--json", GYRE_PROBES=self.path("probes")).json()
        self.assertTrue(os.listdir(self.path("probes")))
        for field in ("digest", "call_digest"):
            self.assertEqual(probed[field], without[field])


if __name__ == "__main__":
    unittest.main(verbosity=2)
