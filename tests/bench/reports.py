#!/usr/bin/env python3
"""reports.py GYRE TABLE|RUN...: shrinks each bug of a table such as tests/bench/zoo.tsv, or each stored run.

Checks that the report lists every item, and reruns its claim. Run it from the root.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

from zoo import Row, rows_in

sys.path.insert(0, str(Path(__file__).parents[1] / "e2e/laws"))
import report_checks  # noqa: E402


def gyre(*words: object) -> Any:
    done = subprocess.run([sys.argv[1], *map(str, words), "--json"], capture_output=True, text=True, check=False)
    return json.loads(done.stdout.splitlines()[-1])


def failing_run(bug: Row, store: Path) -> Path | None:
    """The run of the bug's kept seed file, of the seed that its row names, or of the first seed that fails."""
    kept = Path("seeds") / f"rare-{bug.name.replace(' ', '-')}.json"
    named = re.search(r"; seed (\d+)$", bug.what)
    ranges = [["--seeds", f"{named[1]}-{named[1]}"]] if named else []
    commands = [["replay", str(kept)]] if kept.exists() else [
        ["sweep", *bug.options, *seeds, "--stop-after", "1", "--jobs", "1", "--doublecheck-ratio", "0", "--time-budget", "120",
         *bug.program] for seeds in (*ranges, ["--seeds", "1-200"] + ([] if named else ["--fixed"]))]
    for command in commands:
        if not (store / "latest").exists():
            subprocess.run([sys.argv[1], command[0], "--store", str(store), *command[1:]], capture_output=True, check=False)
    return store / "latest" if (store / "latest").exists() else None


def check(failing: Path) -> tuple[object, str]:
    if not (failing / "experiments.json").exists():
        failing = Path(gyre("shrink", failing, "--jobs", 1, "--store", failing.resolve().parents[1])["store"])
    run = failing.resolve()
    operations, report = len(report_checks.invocations(run)), gyre("explain", run)
    with report_checks.claimed_runs(run) as copies:
        held = [report_checks.supports_claim(operations, gyre("replay", copy, "--nearby", 0)) for copy in copies]
    is_listed = (run / "shrunk").exists() or not report["faults_note"]
    return (report_checks.missing_items(run, report) or ("all items" if is_listed else "faults not minimal"),
            "no claim" if not held else "claim holds" if any(held) else "WRONG CLAIM")


for path in map(Path, sys.argv[2:]):
    if path.is_dir():
        print(path, *check(path), sep="\t", flush=True)
    for bug in (row for row in rows_in(path) if row.anomalies) if path.is_file() else ():
        found = failing_run(bug, Path("build/reports", re.sub(r"\W+", "-", f"{bug.group} {bug.name}")))
        print(bug.group, bug.name, *(check(found) if found else ["no failing run"]), sep="\t", flush=True)
