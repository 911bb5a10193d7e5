#!/usr/bin/env python3
"""Tests the parts of the manual that tests/guide does not run: the options that it mentions, and the CI workflow."""

import os
import pathlib
import re
import shutil
import subprocess
import textwrap
import unittest

import runs

ROOT = pathlib.Path(runs.HERE).parents[1]
EXAMPLE = ROOT / "docs/guides/sweeps-and-ci"
WORKFLOW = (ROOT / "tools/ci/gyre.yml").read_text(encoding="utf-8")


class Readme(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        for name in "ids.py", "fixed.py", "gyre.toml":
            shutil.copy(EXAMPLE / name, self.path(name))

    def test_mentioned_commands_and_options_exist(self) -> None:
        pages = [ROOT / "README.md", *ROOT.glob("docs/guides/*/README.md"), *ROOT.glob("docs/tutorial/**/README.md")]
        text = "\n".join(page.read_text(encoding="utf-8") for page in pages)
        manual = self.gyre("help", "man", status=0).out.replace("\\&", "").replace("\\-", "-")
        known = set(re.findall(r"^\.SS gyre ([a-z]+)", manual, re.M) + re.findall(r"^\\fB(--[a-z-]+)", manual, re.M))
        mentioned = set(re.findall(r"`(--[a-z-]+)", text))
        for name, arguments in re.findall(r"`gyre ([a-z]+)([ `][^`\n]*)", text):
            mentioned |= {name, *re.findall(r" (--[a-z-]+)", arguments.split(" -- ")[0])}
        for block in re.findall(r"^```sh\n(.*?)^```", text, re.S | re.M):
            for name, arguments in re.findall(r"^gyre ([a-z]+)(.*)", block, re.M):
                mentioned |= {name, *re.findall(r" (--[a-z-]+)", arguments.split(" -- ")[0])}
        # These belong to the example programs and to Docker.
        self.assertEqual(mentioned - known, {"--flush", "--hasty", "--privileged", "--stale"})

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
        self.assertIn("duplicated", self.read("summary"))
        self.gyre("replay", "failure.pack", status=1)
        self.assertEqual(self.step("Sweep", "pull_request", f"git worktree remove temp/base; {commit}"), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
