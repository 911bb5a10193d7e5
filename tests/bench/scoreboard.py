#!/usr/bin/env python3
"""Sweeps every known bug, example and fixed version with the settings of `gyre new` (docs/results.md).

Install the systems first: workloads/adapters/install clusters etcd leveldb nats patroni prometheus pysyncobj redis zookeeper
Consul must be in /usr/local/bin. Each example's README says what the example needs. A system that cannot start is
counted as "not run".

A trial ends like a bare `gyre sweep`: at its first failure that does not need an optional fault. A trial that ends at
another failure than its bug has missed the bug.
"""

from __future__ import annotations

import argparse
import json
import os
import queue
import re
import shlex
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from time import monotonic, sleep
from typing import Any

from known_bugs import BUGS, CONTROLS, FIELD, FIELD_CONTROLS, Bug, prepare, rare_bugs

TIMED_OUT = 124  # the status of `timeout`


def template_options(gyre: str, bug: Bug) -> list[str]:
    """The settings that `gyre new` writes for such a project."""
    with tempfile.TemporaryDirectory() as directory:
        if bug.cluster:
            Path(directory, "compose.yaml").write_text("services: {app: {image: app}}")
        words = [] if "--client" in bug.options else ["python", "workload", *(["--compose", "compose.yaml"] if bug.cluster else [])]
        subprocess.run([gyre, "new", *words], cwd=directory, check=True, capture_output=True)
        keys = re.findall(r"(?m)^(nemesis|time-limit|longest-outage) = ([^#\n]*)", Path(directory, "gyre.toml").read_text())
    return [f"--{key}=" + ",".join(re.findall(r"[\w-]+", value)) for key, value in keys]


def outcome_of(bug: Bug, runs: list[dict[str, Any]]) -> tuple[str, str]:
    """The column that a trial counts in, and the failure's text."""
    failures = [(f"{run['anomaly']}: {run['text']}", "assumes" in run) for run in runs if run["valid"] is False]
    reported = next((text for text, is_assumed in failures if not is_assumed), "")
    if bug in CONTROLS + FIELD_CONTROLS:
        return "false alarm" if reported else "passed" if any(run["valid"] is True for run in runs) else "no verdict", reported
    found = next((text for text, _ in failures if re.search(bug.symptom, text)), "")
    return "found" if found else "missed", found or reported


def follow_sweep(command: list[str], project: Path, bug: Bug, out: Path) -> tuple[list[dict[str, Any]], str]:
    """Returns the results up to the end of the trial, and the output."""
    with tempfile.TemporaryFile("w+") as output:
        with subprocess.Popen(command, cwd=project, env={**os.environ, "BUG": bug.planted}, stdout=output, stderr=output) as sweep:
            while True:
                is_over = sweep.poll() is not None
                runs = [json.loads(line) for line in out.read_text().split("\n")[:-1]]
                if is_over or outcome_of(bug, runs)[1]:
                    break
                sleep(0.2)
            sweep.terminate()
        output.seek(0)
        return runs, "" if sweep.returncode == TIMED_OUT else output.read()


def run_trial(command: list[str], bug: Bug, project: Path, first: int) -> list[str]:
    """Prints one row, and returns the columns that it counts in."""
    with tempfile.NamedTemporaryFile("r") as out:
        start = monotonic()
        runs, output = follow_sweep([*command, "--seeds", f"{first}-{first + 999}", "--out", out.name, *shlex.split(bug.options)],
                                    project, bug, Path(out.name))
    outcome, text = outcome_of(bug, runs)
    if not runs and output:
        outcome, text = "not run", " ".join(output.split())
    assumed = sorted({f"{each['fault']} {each['node']}" for run in runs for each in run.get("assumes", [])})
    warned = sorted({kind for run in runs for kind in run.get("coverage", {}).get("warnings", {})})
    unknown = sum(run["valid"] == "unknown" for run in runs)
    print(f"{bug.name:24} {first:5} {monotonic() - start:5.1f} s {len(runs):4} seeds {unknown:3} unknown  {outcome:11} {text[:140]!r}",
          *(f"assumes: {each}" for each in assumed), *(f"warns: {each}" for each in warned), flush=True)
    return [outcome, *["assumptions"] * len(assumed), *["warnings"] * len(warned)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre", type=lambda path: os.path.abspath(str(path)))
    parser.add_argument("names", nargs="*", help="rows, or the groups real, planted, example, serial, fixed, ordinary, field, field-control and rare (default: all but the last three)")
    parser.add_argument("--budget", default="60", metavar="SECONDS", help="for each trial, on one CPU (default: 60)")
    parser.add_argument("--first-seeds", default="1,1001,2001", help="one for each trial (default: 1,1001,2001)")
    parser.add_argument("--options", default="", help="more options for each sweep")
    parser.add_argument("--directory", help="keeps projects and failed runs (default: a temporary directory)")
    args = parser.parse_intermixed_args()
    named = BUGS + CONTROLS + FIELD + FIELD_CONTROLS + rare_bugs()
    bugs = [bug for bug in named if {bug.name, *bug.name.split("/")} & set(args.names)] if args.names else BUGS + CONTROLS
    if not bugs:
        parser.error("no row has such a name")
    cpus: queue.Queue[int] = queue.Queue()
    for cpu in os.sched_getaffinity(0):
        cpus.put(cpu)

    # A trial has one CPU, so its real time is an upper bound of its CPU time.
    def on_free_cpu(bug: Bug, project: Path, first: int) -> list[str]:
        options = ([] if bug.name.startswith("rare/") else template_options(args.gyre, bug)) + shlex.split(args.options)
        cpu = cpus.get()
        try:
            # The budget replaces that of a project's gyre.toml.
            sweep = [args.gyre, "sweep", "--jobs", "1", "--time-budget", args.budget, *options]
            return run_trial(["taskset", "-c", str(cpu), "timeout", args.budget, *sweep], bug, project, first)
        finally:
            cpus.put(cpu)

    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(cpus.qsize()) as pool:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        projects = {bug: prepare(args.gyre, bug, scratch) for bug in bugs}
        trials = [pool.submit(on_free_cpu, bug, projects[bug], int(first)) for first in args.first_seeds.split(",") for bug in bugs]
        totals = Counter(column for trial in trials for column in trial.result())
        print("Total:", ", ".join(f"{count} {column}" for column, count in totals.most_common()))


if __name__ == "__main__":
    main()
