#!/usr/bin/env python3
"""Counts the reported flaky tests that `gyre run` or a native loop finds with the same CPU time.

flakes.tsv lists the projects. Its column `test` is a regular expression for the name of the reported test.
For each project, FOLDER has two trees with their dependencies installed and their build caches filled:

    NAME/before    the commit before the fix
    NAME/fixed     the fixing commit
    NAME/env.sh    optional, sourced in the tree before the command runs
"""

from __future__ import annotations

import argparse
import contextlib
import csv
import json
import os
import pty
import re
import select
import shlex
import signal
import subprocess
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

# A native loop of a test that sleeps would take hours to use its CPU time.
WALL_SECONDS_PER_CPU_SECOND = 5
NATIVE_LIMIT_S = 120
PAUSE_EVENTS = ("late", "stalls")
ESCAPE_SEQUENCE = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
# The line that names a failed test in go test, pytest, vitest, jest and TAP, and the lines in mocha.
FAILED_TEST = re.compile(r"^ *--- FAIL: (\S+)|^(?:FAILED|ERROR) (\S+)|^ FAIL  (.+)|^  ● (?!Console)(.+)|^ *not ok \d+ - (.+)"
                         r"|^  \d+\) (.+(?:\n {5,}\S.*)*):$", re.M)


class Project(NamedTuple):
    name: str
    report: str
    before: str
    fix: str
    command: str  # may start with `cd DIRECTORY && `
    test: str
    held_out: str

    def is_reported(self, test: str) -> bool:
        return re.search(self.test, test) is not None


class Tree(NamedTuple):
    directory: Path
    environment: dict[str, str]
    command: list[str]


@dataclass
class Failure:
    first_run: int
    seconds: float  # of CPU time, until the end of the first run that failed
    runs: int = 0


@dataclass
class Trial:
    runs: int = 0
    seconds: float = 0
    failures: dict[str, Failure] = field(default_factory=dict)


def read_projects() -> list[Project]:
    with Path(__file__).with_suffix(".tsv").open(encoding="utf-8") as file:
        return [Project(**row) for row in csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE)]


def open_tree(root: Path, project: Project) -> Tree:
    script = "if [ -f ../env.sh ]; then . ../env.sh; fi; env -0"
    variables = subprocess.run(["sh", "-c", script], cwd=root, check=True, capture_output=True, text=True).stdout
    environment = dict(variable.split("=", 1) for variable in variables.split("\0") if variable)
    words = shlex.split(project.command)
    directory, command = (root / words[1], words[3:]) if words[0] == "cd" else (root, words)
    return Tree(directory, {**environment, "PWD": str(directory)}, command)


def cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process and all its descendants, both running and reaped."""
    seconds = 0.0
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        fields = Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()
        seconds = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
        for thread in os.listdir(f"/proc/{pid}/task"):
            seconds += sum(cpu_seconds(int(child)) for child in Path(f"/proc/{pid}/task/{thread}/children").read_bytes().split())
    return seconds


def run_natively(tree: Tree) -> tuple[float, set[str]]:
    """Returns the CPU time of one run, and the tests that failed."""
    # gyre disables Go's test cache in the same way.
    environment = {**tree.environment, "GOFLAGS": tree.environment.get("GOFLAGS", "") + " -count=1"}
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        run = subprocess.Popen(tree.command, cwd=tree.directory, env=environment, stdin=subprocess.DEVNULL, stdout=output,
                               stderr=output, start_new_session=True)
        exited = os.pidfd_open(run.pid)
        select.select([exited], [], [], NATIVE_LIMIT_S)
        os.close(exited)
        seconds = cpu_seconds(run.pid)
        os.killpg(run.pid, signal.SIGKILL)
        if run.wait() == 0:
            return seconds, set()
        output.seek(0)
        names = {" ".join("".join(groups).split()) for groups in FAILED_TEST.findall(ESCAPE_SEQUENCE.sub("", output.read()))}
    return seconds, names or {"(unnamed failure)"}


def native_loop(tree: Tree, budget: float) -> Trial:
    """A run that ends after the budget does not count, as with gyre."""
    trial, end = Trial(), time.monotonic() + budget * WALL_SECONDS_PER_CPU_SECOND
    while time.monotonic() < end:
        seconds, names = run_natively(tree)
        if trial.seconds + seconds > budget:
            trial.seconds = budget
            break
        trial.runs += 1
        trial.seconds += seconds
        for name in names:
            trial.failures.setdefault(name, Failure(trial.runs, trial.seconds)).runs += 1
    return trial


def gyre_command(gyre: str, tree: Tree, store: str, options: list[str]) -> list[str]:
    return [gyre, "run", "--date", "2031-05-17", "--jobs", "1", "--keep-going", "--store", store, *options, "--", *tree.command]


def read_terminal(terminal: int) -> str | None:
    """Returns None after the last process has closed the terminal."""
    try:
        return os.read(terminal, 65536).decode(errors="replace") if select.select([terminal], [], [], 0.1)[0] else ""
    except OSError:
        return None


def search(gyre: str, tree: Tree, budget: float) -> Trial:
    """Interrupts gyre at the budget. gyre then lists the failed tests without a search for their causes.

    stderr is a terminal, because only the status line shows when each seed ends.
    """
    terminal, device = pty.openpty()
    trial, errors, is_interrupted = Trial(), "", False
    seconds_at_seed: dict[int, float] = {}
    with tempfile.TemporaryDirectory() as store, tempfile.TemporaryFile("w+", errors="replace") as report, subprocess.Popen(
            gyre_command(gyre, tree, store, ["--seeds", "1-1000000", "--time-budget", "86400"]), cwd=tree.directory,
            env={**tree.environment, "TERM": "xterm"}, stdin=subprocess.DEVNULL, stdout=report, stderr=device) as run:
        os.close(device)
        while (text := read_terminal(terminal)) is not None:
            errors += text
            if is_interrupted:
                continue
            trial.seconds = max(trial.seconds, cpu_seconds(run.pid))
            for seeds in re.findall(r"(\d+) seeds?, \d+ s", text):
                trial.runs = int(seeds)
                seconds_at_seed.setdefault(trial.runs, trial.seconds)
            if trial.seconds >= budget:
                run.send_signal(signal.SIGINT)
                is_interrupted = True
        report.seek(0)
        output = ESCAPE_SEQUENCE.sub("", report.read())
    os.close(terminal)
    # Each failed test starts a paragraph, and gyre wraps long lines.
    paragraphs = "\n".join(" ".join(paragraph.split()) for paragraph in output.split("\n\n"))
    listed = re.findall(r"^(.+?): (\d+) of \d+ seeds?, first seed (\d+)", paragraphs, re.M)
    if not is_interrupted or not (listed or re.search(r"^\d+ seeds? passed", output, re.M)):
        raise SystemExit(f"gyre ended early or without a verdict in {tree.directory}:\n{output}{errors[-1000:]}")
    for name, runs, seed in listed:
        trial.failures[name] = Failure(int(seed), seconds_at_seed.get(int(seed), trial.seconds), int(runs))
    return trial


def needed_delay(gyre: str, tree: Tree, seed: int, others: list[str]) -> str:
    """Lets gyre remove and shorten the pauses of a failing seed, and adds up the remaining pauses."""
    options = ["--seeds", f"{seed}-{seed}", *(f"--ignore={name}" for name in others)]
    with tempfile.TemporaryDirectory() as store:
        subprocess.run(gyre_command(gyre, tree, store, options), cwd=tree.directory, env=tree.environment, capture_output=True,
                       check=False)
        path = Path(store, "latest/pauses.json")
        if not path.exists():
            return "fails, and gyre found no cause"
        cause = json.loads(path.read_text(encoding="utf-8"))
    if cause["kind"] != "pauses":
        return f"fails without pauses: {cause['kind']}"
    spans = [event["span_ns"] for event in cause["events"] if event["kind"] in PAUSE_EVENTS]
    return f"needs {'' if cause['is_smallest'] else 'at most '}{sum(spans) / 1e6:.3f} ms in {len(spans)} pauses"


def describe(project: Project, trial: Trial, first: Failure | None, verdict: str) -> str:
    others = "; ".join(f"{name} ({failure.runs})" for name, failure in trial.failures.items() if not project.is_reported(name))
    if first is not None:
        verdict += f" (run {first.first_run}, {first.seconds:.1f} s, {first.runs} in all)"
    return f"{project.name:16} {trial.runs:4} runs {trial.seconds:5.1f} s  {verdict:38} others: {others or 'none'}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("tester", metavar="GYRE", help="a build of gyre, or the word native")
    parser.add_argument("projects", nargs="*", help="names (default: all)")
    parser.add_argument("--budget", type=float, default=30, help="CPU seconds for each project (default: 30)")
    parser.add_argument("--held-out", action="store_true", help="run the held-out projects instead of the others")
    parser.add_argument("--fixed", action="store_true", help="run the fixing commits, and report the delay that a failure needs")
    args = parser.parse_intermixed_args()
    gyre = None if args.tester == "native" else os.path.abspath(args.tester)
    projects = [project for project in read_projects() if (project.held_out == "yes") == args.held_out]
    if unknown := set(args.projects) - {project.name for project in projects}:
        parser.error(f"not among the {'held-out' if args.held_out else 'tuning'} projects: {', '.join(sorted(unknown))}")
    projects = [project for project in projects if not args.projects or project.name in args.projects]
    found = 0
    for project in projects:
        tree = open_tree(args.folder.resolve() / project.name / ("fixed" if args.fixed else "before"), project)
        trial = search(gyre, tree, args.budget) if gyre else native_loop(tree, args.budget)
        reported = [name for name in trial.failures if project.is_reported(name)]
        first = min((trial.failures[name] for name in reported), key=lambda failure: failure.first_run, default=None)
        verdict = ("fails" if first else "passes") if args.fixed else ("found" if first else "missed")
        if args.fixed and gyre and first:
            verdict = needed_delay(gyre, tree, first.first_run, [name for name in trial.failures if name not in reported])
        print(describe(project, trial, first, verdict if trial.runs else "no run ended"), flush=True)
        found += first is not None
    print(f"{args.tester}: the reported test failed in {found} of {len(projects)} projects")


if __name__ == "__main__":
    main()
