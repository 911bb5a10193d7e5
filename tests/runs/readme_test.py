#!/usr/bin/env python3
"""The first run and the program of the README, and the steps of the workflow in tools/ci, as they are written there."""

import os
import pathlib
import re
import shutil
import subprocess
import textwrap
import unittest

import runs

ROOT = pathlib.Path(runs.HERE).parents[1]
README = (ROOT / "README.md").read_text(encoding="utf-8")
WORKFLOW = (ROOT / "tools/ci/gyre.yml").read_text(encoding="utf-8")


class Readme(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        program, correction, tests = re.findall(r"^```(?:python|toml)\n(.*?)^```", README, re.S | re.M)
        self.write("ids.py", program, 0o755)
        self.write("fixed.py", re.sub(r".*generate_ok.*\n", correction, program), 0o755)
        self.write("gyre.toml", tests)

    def test_first_run(self) -> None:
        self.gyre("new", "python", "lin-kv", status=0)
        commands = re.findall(r"^    gyre (test .*?) +# (\w+)$", README, re.M)
        self.assertEqual(len(commands), 2)
        for command, verdict in commands:
            self.assertIn(f"\n{verdict}  lin-kv", self.gyre(*command.split(), "--seed", 1).out)

    def test_correction_holds_at_any_rate(self) -> None:
        for rate, seconds in (1000, 1), (100_000, 0.1):
            self.gyre("test", "ci", "--rate", rate, "--time-limit", seconds, "--concurrency", "4n", "--seed", 1, status=1)
            self.gyre("replay", "--bin", "./fixed.py", status=0)

    def step(self, name: str, event: str, before: str = "") -> int:
        script = textwrap.dedent(re.search(rf"name: {name}\n(?:.*\n)*? +run: \|\n((?: {{10}}.*\n)+)", WORKFLOW).group(1))
        variables = dict(re.findall(r"^  ([A-Z]+): '?([^' \n]+)", WORKFLOW, re.M), SEEDS="3-4", GITHUB_EVENT_NAME=event,
                         RUNNER_TEMP=self.path("temp"), GITHUB_STEP_SUMMARY="summary")
        return subprocess.run(["bash", "-ec", before + script], cwd=self.scratch, env={**os.environ, **variables},
                              capture_output=True, check=False).returncode

    @unittest.skipUnless(shutil.which("git"), "git is not installed")
    def test_workflow(self) -> None:
        commit = "git add ids.py; git -c user.name=test -c user.email=test@localhost commit --allow-empty -m next\n"
        self.assertEqual(self.step("Sweep", "push", f"git init; mv ids.py wrong.py; cp fixed.py ids.py; {commit}"), 0)
        self.assertEqual(self.step("Sweep", "pull_request", f"cp wrong.py ids.py; {commit}"), 1)
        self.assertEqual(self.step("Explain the first failure", "pull_request"), 0)
        self.assertIn("was given twice", self.read("summary"))
        self.assertEqual(self.step("Sweep", "pull_request", f"git worktree remove temp/base; {commit}"), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
