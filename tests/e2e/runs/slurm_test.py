#!/usr/bin/env python3
"""Sweeps on mocks of Slurm's commands: a controller that does not respond, and arrays that are too large."""

import os
import sqlite3
import unittest

import runs

ECHO = ("sweep", "-w", "echo", "--node-count", "1", "--time-limit", "1", "--rate", "2", "--doublecheck-ratio", "0", "--fixed",
        "--bin", runs.built("cpp-echo"), "--engine", "slurm", "--batch", "1", "--db", "all.db")
# Queues the tasks in the file `queue`. Like Slurm, it rejects an index that is not below MaxArraySize.
SBATCH = """#!/usr/bin/python3
import os, sys
indexes = next(word for word in sys.argv if word.startswith("--array="))[8:]
print(indexes, file=open("submitted", "a"))
ranges = [[int(end) for end in part.split("-")] for part in indexes.partition("%")[0].split(",")]
tasks = [task for ends in ranges for task in range(ends[0], ends[-1] + 1)]
if max(tasks) >= int(os.environ["ARRAY_SIZE"]):
    sys.exit("sbatch: error: Batch job submission failed: Invalid job array specification")
with open("queue", "w") as queue:
    queue.writelines(f"(SLURM_ARRAY_TASK_ID={task}; {sys.argv[-1]})\\n" for task in tasks)
print(17)
"""
RUN_QUEUE = "if [ -e queue ]; then sh queue; rm queue; fi"
TIMEOUT = "echo 'slurm_load_jobs error: Socket timed out on send/recv operation' >&2; exit 1"


class Slurm(runs.RunsTestCase):
    def sweep(self, seeds, squeue, *words, config="MaxArraySize            = 1001", array_size=1001):
        """Returns the sweep's output and the indexes of each array that it submitted."""
        os.makedirs(self.path("bin"), exist_ok=True)
        mocks = {"sbatch": SBATCH, "squeue": f"#!/bin/sh\n{squeue}\n", "scontrol": f"#!/bin/sh\necho '{config}'\n"}
        for name, text in mocks.items():
            with open(self.path("bin/" + name), "w") as script:
                script.write(text)
            os.chmod(self.path("bin/" + name), 0o755)
        env = dict(os.environ, PATH=self.path("bin") + ":" + os.environ["PATH"], ARRAY_SIZE=str(array_size))
        done = self.gyre(*ECHO, "--seeds", f"1-{seeds}", *words, env=env, status=0)
        with sqlite3.connect(self.path("all.db")) as db:
            self.assertEqual([row[0] for row in db.execute("SELECT seed FROM seeds ORDER BY seed")], list(range(1, seeds + 1)))
        with open(self.path("submitted")) as submitted:
            arrays = submitted.read().split()
        os.remove(self.path("submitted"))
        return done, arrays

    def test_a_failing_squeue_submits_nothing_again(self):
        # The jobs run during the second failure, and squeue never recovers.
        done, arrays = self.sweep(2, f"if [ -e asked ]; then {RUN_QUEUE}; fi; touch asked; {TIMEOUT}")
        self.assertEqual(arrays, ["0-1"])
        self.assertEqual(done.err.count("slurm_load_jobs error: Socket timed out"), 1, done.err)

    def test_an_array_that_slurm_has_forgotten_has_ended(self):
        # The first array is lost without a result.
        forgotten = "echo 'slurm_load_jobs error: Invalid job id specified' >&2; exit 1"
        _, arrays = self.sweep(2, f"if [ -e asked ]; then {RUN_QUEUE}; fi; touch asked; {forgotten}")
        self.assertEqual(arrays, ["0-1", "0-1"])

    def test_large_arrays_are_split(self):
        squeue = f"{RUN_QUEUE}; echo 'squeue: warning: not a job' >&2"
        _, arrays = self.sweep(5, squeue, "--jobs", "2", config="MaxArraySize            = 3", array_size=3)
        self.assertEqual(arrays, ["0-2%2", "0-1%2"])
        for name in ("all.db", "all.db.parts/1-1.db", "all.db.parts/1-3.db", "all.db.parts/1-4.db"):
            os.remove(self.path(name))
        config = "MaxArraySize            = 1001\nSchedulerParameters     = bf_continue,max_array_tasks=3"
        self.assertEqual(self.sweep(5, squeue, config=config, array_size=3)[1], ["0,2", "0"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
