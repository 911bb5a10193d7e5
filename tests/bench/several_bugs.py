#!/usr/bin/env python3
"""Measures sweeps, replays and git bisect on programs with several bugs (docs/internals/benchmarks.md).

The programs in several_bugs/ are correct. Each bugs.json has the old and the new text of the edits that add a bug.
A language model wrote them without reading how gyre compares failures.

node, model, suite: three of eight commits add a bug. Up to six bare sweeps run, until there are three files and a
sweep saves nothing. The first file of each bug is then replayed with each fix, and given to git bisect. A file belongs
to a bug if its scenario fails with only that bug. gyre's budgets are in wall time, so use an idle machine.

ten: ten bugs are saved and fixed, one at a time. The figures are the cost of `gyre replay seeds/` before and after
`gyre save --update`, and whether that replay fails when a bug returns together with a harmless edit.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path

from edits import ROOT, Ran

PROGRAMS = {"node": "spool", "model": "shop", "suite": "accounts", "ten": "shop"}
STEPS = ("fixes", "bisect", "proofs", "returns")
HARMLESS = [('"""\n\nimport', '"""\n\n# Needs only the standard library.\nimport'),
            ("import time\n", 'import time\n\nVERSION = "1.0"\n'),
            ('"1.0"\n', '"1.0"\nopen(2, "w", closefd=False).write(f"version {VERSION}\\n")\n'),
            ('"1.0"', '"1.1"')]
# The numbers of bugs and of harmless edits in each commit.
HISTORY = [(0, 0), (0, 1), (1, 1), (1, 2), (2, 2), (2, 3), (3, 3), (3, 4)]
MAX_SWEEPS = 6


class Project:
    def __init__(self, part: str, scratch: Path, gyre: Path) -> None:
        name = PROGRAMS[part]
        self.source = ROOT / "tests/bench/several_bugs" / name / f"{name}.py"
        self.bugs = json.loads(self.source.with_name("bugs.json").read_text())
        self.path = scratch / part
        self.env = {"PATH": "/usr/bin:/bin", "HOME": str(Path.home()), "GYRE": str(gyre)}
        if not self.path.exists():
            shutil.copytree(self.source.parent, self.path, ignore=shutil.ignore_patterns("bugs.json"))
            shutil.copy(ROOT / "workloads/sdk/workload/gyre.py", self.path)
            (self.path / ".gitignore").write_text("store\nseeds\n__pycache__\n")
            self.sh("git init -qb main && git config user.name gyre && git config user.email gyre@example.com && git add -A")

    def sh(self, command: str) -> Ran:
        before = sum(os.times()[:4])
        shell = subprocess.run(command, shell=True, cwd=self.path, env=self.env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        ran = Ran(shell.returncode, shell.stdout, sum(os.times()[:4]) - before)
        self.log(f"$ {command}\n{ran.output}[{summary(ran)}]\n")
        return ran

    def gyre(self, arguments: str) -> Ran:
        return self.sh(f'"$GYRE" {arguments} --jobs 1')

    def log(self, text: str) -> None:
        with self.path.with_suffix(".log").open("a") as file:
            print(text, file=file)

    def report(self, text: str) -> None:
        print(f"{self.path.name:5} {text}", flush=True)

    def write(self, bugs: list[str], harmless: int = len(HARMLESS)) -> None:
        self.log(f"== bugs {bugs}, {harmless} harmless edits")
        text = self.source.read_text()
        for old, new in [self.bugs[bug] for bug in bugs] + HARMLESS[:harmless]:
            if text.count(old) != 1:
                raise RuntimeError(f"{self.source} must contain {old!r} once")
            text = text.replace(old, new)
        (self.path / self.source.name).write_text(text)

    def files(self) -> list[Path]:
        return sorted(self.path.glob("seeds/*.json"), key=os.path.getmtime)

    def sweep(self, options: str = "") -> list[Path]:
        before = self.files()
        ran = self.gyre(f"sweep {options}")
        saved = [file for file in self.files() if file not in before]
        self.report(f"sweep: {summary(ran)}, saved {', '.join(file.name for file in saved) or 'nothing'}")
        return saved


def summary(ran: Ran) -> str:
    return f"exit {ran.status}, {ran.cpu_seconds:.1f} CPU s"


def bisect(project: Project, file: Path, number: int) -> str:
    """Grades git bisect for the bug with this number, counted from 1."""
    commits = project.sh("git rev-list --reverse main").output.split()
    culprit = [bugs for bugs, _ in HISTORY].index(number)
    project.sh(f"git checkout -qf main && git bisect start main {commits[0]}")
    ran = project.sh(f'git bisect run "$GYRE" replay --bisect seeds/{file.name} --jobs 1')
    log = project.sh("git bisect log; git bisect reset").output
    named = sorted(commits.index(commit) for commit in re.findall(r"first '?bad'? commit: \[(\w+)\]", log))
    grade = "exact" if named == [culprit] else "range" if culprit in named else "WRONG" if named else "no answer"
    return f"{grade}, named {named} for commit {culprit}, {ran.cpu_seconds:.1f} CPU s"


def measure_three(project: Project, steps: Iterable[str]) -> None:
    bugs = list(project.bugs)[:3]
    if not project.files():
        for count, harmless in HISTORY:
            project.write(bugs[:count], harmless)
            project.sh(f"git commit -qam '{count} bugs, {harmless} harmless edits'")
        for _ in range(MAX_SWEEPS):
            if not project.sweep() and len(project.files()) >= len(bugs):
                break
    for number, bug in enumerate(bugs, 1):
        project.write([bug])
        files = [file for file in project.files() if project.gyre(f"replay seeds/{file.name} --bisect --nearby 0").status == 1]
        project.report(f"{bug}: {', '.join(file.name for file in files) or 'NOT SAVED'}")
        if files and "fixes" in steps:
            for fixed in bugs:
                project.write([other for other in bugs if other != fixed])
                ran = project.gyre(f"replay seeds/{files[0].name}")
                project.report(f"  fix of {fixed}: {'correct' if ran.status == int(fixed != bug) else 'WRONG'}, {summary(ran)}")
        if files and "bisect" in steps:
            project.report(f"  git bisect: {bisect(project, files[0], number)}")
    project.write(bugs)


def measure_ten(project: Project, steps: Iterable[str]) -> None:
    for bug in project.bugs:
        target = project.path / f"seeds/{bug}.json"
        if not target.exists():
            project.write([bug], 0)
            # An earlier file can also fail with this bug, which would make the bug a known failure.
            project.sh("mkdir -p seeds && mv seeds ../earlier")
            for file in project.sweep("--time-budget 60"):
                file.rename(target)
            project.sh("mkdir -p seeds && cp -a ../earlier/. seeds && rm -r ../earlier")
    if "proofs" in steps:
        project.write([], 0)
        project.report(f"replay before the proofs: {summary(project.gyre('replay seeds/'))}")
        for file in project.files():
            project.report(f"proof of {file.stem}: {summary(project.gyre(f'save --update seeds/{file.name}'))}")
        project.report(f"replay after the proofs: {summary(project.gyre('replay seeds/'))}")
        project.write([])
        project.report(f"replay after a harmless edit: {summary(project.gyre('replay seeds/'))}")
    if "returns" in steps:
        for bug in project.bugs:
            project.write([bug])
            ran = project.gyre("replay seeds/")
            project.report(f"{bug} returns: {'caught' if ran.status == 4 else 'MISSED'}, {summary(ran)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("parts", nargs="*", default=list(PROGRAMS), help=f"any of {', '.join(PROGRAMS)} (default: all)")
    parser.add_argument("--steps", nargs="*", choices=STEPS, default=STEPS, help="the steps after the sweeps (default: all)")
    parser.add_argument("--directory", help="keeps the logs, and the failures for the next call (default: a temporary directory)")
    args = parser.parse_args()
    if unknown := set(args.parts) - set(PROGRAMS):
        parser.error(f"unknown parts: {', '.join(sorted(unknown))}")
    with tempfile.TemporaryDirectory() as temporary:
        for part in args.parts:
            measure = measure_ten if part == "ten" else measure_three
            measure(Project(part, Path(args.directory or temporary).resolve(), args.gyre.resolve()), args.steps)


if __name__ == "__main__":
    main()
