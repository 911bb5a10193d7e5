#!/usr/bin/env python3
"""Counts the reported flaky tests that `gyre run` or a native loop finds with the same CPU time.

flakes.tsv lists the projects. Its columns `test` and `message` are regular expressions for the name of the reported
test and for its output. A flake counts as found if both match, and the fixing commit does not fail that way.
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
MAX_OTHER_MESSAGES = 4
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
    message: str

    def is_reported(self, test: str) -> bool:
        return re.search(self.test, test) is not None

    def has_reported_failure(self, output: str) -> bool:
        return any(map(self.is_reported, failed_tests(output))) and re.search(self.message, output, re.M) is not None


class Tree(NamedTuple):
    directory: Path
    environment: dict[str, str]
    command: list[str]


@dataclass
class Trial:
    seconds: list[float] = field(default_factory=list)  # of CPU time, until the end of each run
    first_runs: dict[str, int] = field(default_factory=dict)  # by failed test
    found: int | None = None  # the first run with the reported failure
    date: str = ""  # gyre's --date for these seeds


def failed_tests(output: str) -> set[str]:
    return {" ".join("".join(groups).split()) for groups in FAILED_TEST.findall(output)}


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


def run_natively(tree: Tree) -> tuple[float, str]:
    """Returns the CPU time of one run, and its output if it failed."""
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
            return seconds, ""
        output.seek(0)
        return seconds, ESCAPE_SEQUENCE.sub("", output.read())


def native_loop(project: Project, tree: Tree, budget: float) -> Trial:
    """A run that ends after the budget does not count, as with gyre."""
    trial, used, end = Trial(), 0.0, time.monotonic() + budget * WALL_SECONDS_PER_CPU_SECOND
    while trial.found is None and time.monotonic() < end:
        seconds, output = run_natively(tree)
        used += seconds
        if used > budget:
            break
        trial.seconds.append(used)
        for name in failed_tests(output):
            trial.first_runs.setdefault(name, len(trial.seconds))
        if project.has_reported_failure(output):
            trial.found = len(trial.seconds)
    return trial


def read_terminal(terminal: int) -> str | None:
    """Returns None after the last process has closed the terminal."""
    try:
        return os.read(terminal, 65536).decode(errors="replace") if select.select([terminal], [], [], 0.1)[0] else ""
    except OSError:
        return None


def search(gyre: list[str], tree: Tree, budget: float, seeds: range) -> Trial:
    """Interrupts gyre at the budget or after the seeds. gyre then lists the failed tests without a search for their causes.

    stderr is a terminal, because only the status line shows when each seed ends.
    """
    terminal, device = pty.openpty()
    trial, used, errors, is_interrupted = Trial(), 0.0, "", False
    command = [*gyre, "--keep-going", "--seeds", f"{seeds.start}-9999999", "--time-budget", "86400", "--", *tree.command]
    with tempfile.TemporaryFile("w+", errors="replace") as report, subprocess.Popen(
            command, cwd=tree.directory, env={**tree.environment, "TERM": "xterm"}, stdin=subprocess.DEVNULL, stdout=report,
            stderr=device) as run:
        os.close(device)
        while (text := read_terminal(terminal)) is not None:
            errors += text
            if is_interrupted:
                continue
            used = max(used, cpu_seconds(run.pid))
            for count in re.findall(r"(\d+) seeds?, \d+ s", text):
                trial.seconds += [used] * (int(count) - len(trial.seconds))
            if used >= budget or len(trial.seconds) >= len(seeds):
                run.send_signal(signal.SIGINT)
                is_interrupted = True
        report.seek(0)
        output = ESCAPE_SEQUENCE.sub("", report.read())
    os.close(terminal)
    listed = re.findall(r"^(.+?): \d+ of \d+ seeds?, first seed (\d+)", output, re.M)
    listed.sort(key=lambda each: -int(each[1]))  # a test is listed for each of its messages
    if not is_interrupted or not (listed or re.search(r"^\d+ seeds? passed", output, re.M)):
        raise SystemExit(f"gyre ended early or without a verdict in {tree.directory}:\n{output}{errors[-1000:]}")
    trial.first_runs = {name: int(seed) for name, seed in listed if int(seed) in seeds[:len(trial.seconds)]}
    trial.date = "".join(re.findall(r"--date '?([-+:T\d]+)", output)[:1])
    return trial


def output_of(gyre: list[str], tree: Tree) -> str:
    return subprocess.run([*gyre, "--", *tree.command], cwd=tree.directory, env=tree.environment, capture_output=True, text=True,
                          errors="replace", check=False).stdout


def seed_loop(gyre: list[str], project: Project, tree: Tree, budget: float) -> Trial:
    """gyre lists only the first failing seed of a test. If its message differs, the later seeds run again, free of charge."""
    trial = rest = search(gyre, tree, budget, range(1, 1_000_000))
    gyre = [*gyre, "--date", trial.date]
    for _ in range(MAX_OTHER_MESSAGES):
        seed = min((seed for name, seed in rest.first_runs.items() if project.is_reported(name)), default=None)
        if seed is not None and project.has_reported_failure(output_of([*gyre, "--seed", str(seed)], tree)):
            trial.found = seed
        if seed in (None, trial.found, len(trial.seconds)):
            break
        rest = search(gyre, tree, 2 * budget, range((seed or 0) + 1, len(trial.seconds) + 1))
    return trial


def explain(gyre: list[str], project: Project, tree: Tree, trial: Trial, store: str) -> str:
    """Returns whether the search for the cause finishes within the default time budget, and its answer."""
    ignored = [f"--ignore={name}" for name in trial.first_runs if not project.is_reported(name)]
    start = time.monotonic()
    output = output_of([*gyre, "--date", trial.date, "--seeds", f"{trial.found}-{trial.found}", *ignored], tree)
    path = Path(store, "latest/pauses.json")
    cause = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {"kind": "pauses"}
    is_finished = cause["kind"] != "pauses" or cause.get("is_smallest")
    answer = re.findall(r"The (?:test fails|failure depends) .*?\.(?= |$)", " ".join(output.split()))
    return f"{'finished' if is_finished else 'unfinished'} in {time.monotonic() - start:.0f} s: {''.join(answer[:1])}"


def measure(args: argparse.Namespace, tester: str, project: Project, commit: str) -> bool:
    """Prints one trial, and returns whether it had the reported failure."""
    tree = open_tree(args.folder.resolve() / project.name / commit, project)
    with tempfile.TemporaryDirectory() as store:
        gyre = [os.path.abspath(tester), "run", "--jobs", "1", "--store", store]
        trial = native_loop(project, tree, args.budget) if tester == "native" else seed_loop(gyre, project, tree, args.budget)
        result = f"reported failure in run {trial.found}, {trial.seconds[trial.found - 1]:.1f} s" if trial.found else "-"
        tests = "; ".join(f"{name} ({run})" for name, run in trial.first_runs.items())
        print(f"{project.name:16} {tester} {commit:6} {len(trial.seconds):4} runs  {result:38} failed: {tests or 'none'}", flush=True)
        if trial.first_runs.get("(unnamed failure)") == 1:
            raise SystemExit(f"The command fails outside its tests in {tree.directory}. Try it with gyre run --seed 1.")
        if args.explain and trial.found and tester != "native":
            print(f"{'':16} {explain(gyre, project, tree, trial, store)}", flush=True)
    return trial.found is not None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("testers", metavar="GYRE", nargs="+", help="a build of gyre, or the word native")
    parser.add_argument("--projects", type=lambda text: text.split(","), default=[], help="A,B,C (default: all)")
    parser.add_argument("--budget", type=float, default=30, help="CPU seconds for each trial (default: 30)")
    parser.add_argument("--fixed", action="store_true", help="run the fixing commit even if the flake was missed")
    parser.add_argument("--explain", action="store_true", help="let gyre find the cause of each reported failure")
    args = parser.parse_args()
    projects = {project.name: project for project in read_projects()}
    if unknown := set(args.projects) - set(projects):
        parser.error(f"not in flakes.tsv: {', '.join(sorted(unknown))}")
    table = [["project", "held out", *args.testers]]
    for name in args.projects or projects:
        table.append([name, projects[name].held_out])
        for tester in args.testers:
            fails = measure(args, tester, projects[name], "before")
            fix_fails = (fails or args.fixed) and measure(args, tester, projects[name], "fixed")
            table[-1].append("the fix fails too" if fix_fails else "found" if fails else "missed")
    table.append(["found", "", *(str(sum(row[2 + i] == "found" for row in table)) for i in range(len(args.testers)))])
    print("\n".join(f"| {' | '.join(row)} |" for row in table))


if __name__ == "__main__":
    main()
