#!/usr/bin/env python3
"""The command that a run prints as "Run it again" does the same run: random options, environments and arguments, two
real runs each. With --all three hundred command lines."""

import json
import os
import random
import subprocess
import unittest

import runs

COUNT = 300 if runs.ALL else 12

# A fast run with each of these, which are left out half of the time.
OPTIONS = {
    "--allow-network": None,
    "--availability": ["total", "0.5"],
    "--client-latency": ["0.5", "3"],
    "--concurrency": ["1", "3", "5", "7", "1n", "2n"],
    "--env": ["TZ=Europe/Berlin", "TZ=UTC", "HOME", "HOME=/", "LANG=C", "ODD=it's \"a\" $HOME `id`", "ODD=a\nb\x1b[2J",
              "--odd=1", "WHERE"],
    "--jitter": ["0", "1", "20"],
    "--latency": ["0", "7.5"],
    "--latency-dist": ["uniform", "exponential", "constant"],
    "--lww-kv-replicas": ["1", "3"],
    "--max-files": ["1", "256"],
    "--max-memory": ["0", "500"],
    "--max-threads": ["1024", "9"],
    "--nemesis": ["kill", "pause,kill", "partition"],
    "--nemesis-interval": ["0.1", "300ms"],
    "--nodes": ["n1", "a,b", "n1,n2,n3", "x.y, z_-1"],
    "--node-count": ["1", "3", "5"],
    "--p-loss": ["0", "0.05"],
    "--parity": ["maelstrom"],
    "--rate": ["5", "12.5", "100"],
    "--service-time": ["0.05", "70us"],
    "--thread-schedule": ["fifo", "pct", "random"],
    "--time-limit": ["0.4", "1", "1500ms"],
}
ARGUMENTS = ["plain", "", "two words", "it's", '"', "$HOME", "`id`", "\\", "*", "{}", "--seed", "--", "-x", "a\nb", "\u4e2d",
             "\x1b[2J"]


def drawn(draw):
    words = ["--seed", str(draw.getrandbits(32)), "--time-limit", "1"]
    for name, values in OPTIONS.items():
        if draw.random() < 0.5:
            continue
        value = [] if values is None else [draw.choice(values)]
        words += [f"{name}={value[0]}"] if value and value[0].startswith("-") else [name, *value]
    return words + (["--", *draw.sample(ARGUMENTS, draw.randrange(5))] if draw.random() < 0.5 else [])


class SameAgain(runs.RunsTestCase):
    def of_run(self):
        record = json.loads(self.read("store/latest/run.json"))
        del record["config"]["found-by"]  # the words as they were typed
        return record["config"], record["result"]["digest"], record["result"]["call_digest"]

    def test_the_printed_command(self):
        env = dict(os.environ, WHERE="here and there")
        for number in range(COUNT):
            draw = random.Random(number)
            workload = draw.choice(["broadcast", "echo"])
            words = ["test", "-w", workload, "--bin", runs.built(f"cpp-{workload}"), *drawn(draw)]
            with self.subTest(number=number, words=words):
                done = self.gyre(*words, env=env)
                self.assertIn(done.status, (0, 1, 2), str(done))
                expected = self.of_run()
                command = done.out.splitlines()[1].partition(": ")[2]
                again = subprocess.run(["bash", "-c", f'gyre() {{ "$GYRE" "$@"; }}\n{command}'], cwd=self.scratch,
                                       env=dict(env, GYRE=runs.GYRE), capture_output=True, check=False)
                self.assertEqual(again.returncode, done.status, command)
                self.assertEqual(self.of_run(), expected, command)


if __name__ == "__main__":
    unittest.main(verbosity=2)
