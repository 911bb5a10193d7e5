#!/usr/bin/env python3
"""Tests the parts of the manual that tests/e2e/guide does not run: the options that it mentions, and the GitHub action."""

import os
import pathlib
import re
import shutil
import subprocess
import unittest

import runs

ROOT = pathlib.Path(runs.ROOT)
EXAMPLE = ROOT / "docs/guides/sweeps-and-ci"
ACTION = (ROOT / "tools/ci/action.yml").read_text(encoding="utf-8")


class Readme(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        for name in "ids.py", "fixed.py", "gyre.toml":
            shutil.copy(EXAMPLE / name, self.path(name))

    def test_mentioned_commands_and_options_exist(self) -> None:
        pages = [ROOT / "README.md", ROOT / "tools/skills/gyre/SKILL.md", *ROOT.glob("docs/guides/*/README.md"), *ROOT.glob("docs/tutorial/**/README.md")]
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
        self.assertEqual(mentioned - known, {"--flush", "--privileged"})

    @runs.slow
    def test_correction_holds_at_any_rate(self) -> None:
        for rate, seconds in (1000, 1), (100_000, 0.1):
            self.gyre("test", "ci", "--rate", rate, "--time-limit", seconds, "--concurrency", "4n", "--seed", 1, status=1)
            self.gyre("replay", "--bin", "./fixed.py", status=0)

    def shell(self, script: str) -> None:
        subprocess.run(["bash", "-ec", script], cwd=self.scratch, env={**os.environ, "GYRE": runs.GYRE}, capture_output=True, check=True)

    def action(self, event: str = "push", **inputs: str) -> tuple[int, set[str]]:
        """Runs the script as action.yml would. Returns its status, and the names of the files to upload."""
        values = {name: value.strip("'") for name, value in re.findall(r"^  ([\w-]+):\n.*\n    default: (.*)", ACTION, re.M)}
        values |= {"test": "ci", "shrink-budget": "0.1", "arguments": "--seeds 3-4 --node-count 2 --time-limit 2", **inputs}
        variables = {name: values[key] for name, key in re.findall(r"(\w+): \$\{\{ inputs\.([\w-]+) }}", ACTION) if name.isupper()}
        variables |= {"ACTIONS_GYRE_REPOSITORY": "owner/gyre", "GITHUB_ACTION_PATH": str(ROOT / "tools/ci"),
                      "GITHUB_EVENT_NAME": event, "GITHUB_SERVER_URL": f"file://{self.scratch}", "RUNNER_TEMP": self.scratch,
                      **{f"GITHUB_{name}": self.write(name, "") for name in ("OUTPUT", "PATH", "STEP_SUMMARY")}}
        # The runner has no gyre, and the test must not change the machine with sudo.
        os.makedirs(self.path("runner"), exist_ok=True)
        self.write("runner/sudo", "#!/bin/false\n", 0o755)
        variables["PATH"] = f"{self.path('runner')}:/usr/bin:/bin"
        done = subprocess.run(["bash", ROOT / "tools/ci/run-action"], cwd=self.scratch, env={**os.environ, **variables},
                              capture_output=True, check=False)
        self.results = self.read("OUTPUT").removeprefix("results=").strip()
        return done.returncode, set(os.listdir(self.results))

    @unittest.skipUnless(shutil.which("git") and shutil.which("curl"), "git or curl is not installed")
    @runs.long
    def test_action(self) -> None:
        version = self.gyre("--version", status=0).out.split()[1]
        self.assertIn(f"/tools/ci@v{version}\n", (ROOT / "tools/ci/gyre.yml").read_text(encoding="utf-8"))
        release = f"owner/gyre/releases/download/v{version}"
        self.shell(f"""mkdir -p {release} top/bin; ln -s "$GYRE" top/bin/gyre
                       for cpu in amd64 arm64; do tar -czf {release}/gyre-{version}-$cpu.tar.gz top; done
                       cd {release}; sha256sum gyre* >SHA256SUMS""")
        commit = "git add ids.py; git -c user.name=test -c user.email=test@localhost commit --allow-empty -m next"
        self.shell(f"git init; mv ids.py wrong.py; cp fixed.py ids.py; {commit}")
        self.assertEqual(self.action(), (0, {"gyre.xml"}))
        self.assertEqual(self.action("pull_request", against="ids.py")[0], 254)  # The checkout lacks the base.

        self.shell(f"cp wrong.py ids.py; {commit}")
        self.assertEqual(self.action("pull_request", against="ids.py"),
                         (1, {"failure-1.html", "failure-1.pack", "gyre.xml"}))
        self.assertIn("duplicated", self.read("STEP_SUMMARY"))
        self.gyre("replay", f"{self.results}/failure-1.pack", status=1)

        # The base has the bug too, so only a regression test fails the job.
        self.shell(commit)
        failure = f"{self.results}/failure-1.pack"
        self.assertEqual(self.action("pull_request", against="ids.py")[0], 0)
        self.gyre("save", failure, "seeds/bug.json", "--regression", status=0)
        self.assertEqual(self.action("pull_request", against="ids.py")[0], 4)

        self.shell(f"cd {release}; for each in gyre*; do echo >>$each; done")
        self.assertEqual(self.action(), (254, set()))


if __name__ == "__main__":
    unittest.main(verbosity=2)
