#!/usr/bin/env python3
"""Prints what `gyre bisect` says about each bug of a table, and the processor time that it took. Run it from the root.

A failing run of each bug is kept below --runs, so that a second call only bisects. The output has a row for each bug,
between tabs: group, program, what is wrong, processor seconds, the answer, its evidence.
"""

from __future__ import annotations

import argparse
import re
import signal
import subprocess
from collections.abc import Iterator
from itertools import groupby, takewhile
from pathlib import Path

from zoo import Row, rows_in, used_seconds

LABELS = ("Why: ", "Observed: ", "When: ")


def bugs_in(table: Path) -> Iterator[Row]:
    return (row for row in rows_in(table) if row.anomalies)


def failing_run(gyre: str, bug: Row, store: Path) -> Path | None:
    """The run of the bug's kept seed file, of the seed that its row names, or of the first seed that fails."""
    kept = Path("seeds") / f"rare-{bug.name.replace(' ', '-')}.json"
    named = re.search(r"; seed (\d+)$", bug.what)
    ranges = [["--seeds", f"{named[1]}-{named[1]}"]] if named else []
    commands = [["replay", str(kept)]] if kept.exists() else [
        ["sweep", *bug.options, *seeds, "--stop-after", "1", "--jobs", "1", "--doublecheck-ratio", "0", "--time-budget", "120",
         *bug.program] for seeds in (*ranges, ["--seeds", "1-200"] + ([] if named else ["--fixed"]))]
    for command in commands:
        if not (store / "latest").exists():
            subprocess.run([gyre, command[0], "--store", str(store), *command[1:]], capture_output=True, check=False)
    return store / "latest" if (store / "latest").exists() else None


def answer_of(bisect: list[str]) -> list[str]:
    """The answer and its evidence. Ctrl-C ends the shrinking that follows where no cause is named."""
    with subprocess.Popen(bisect, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        output = process.stdout
        lines = takewhile(lambda line: not line.startswith("Visible from"), output)
        paragraphs = (" ".join(map(str.strip, group)) for is_text, group in groupby(lines, lambda line: line != "\n") if is_text)
        answer = next((text for text in paragraphs if text.startswith(LABELS)), "")
        said = [answer, next(paragraphs, "")] if answer.startswith(LABELS) else ["nothing"]
        if not answer.startswith(("Why: ", "Observed: ")):
            process.send_signal(signal.SIGINT)
        process.stdout.read()
    if process.returncode not in (0, 2, 128 + signal.SIGINT):
        return ["bisect failed"]
    return said


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("table", type=Path, help="in the notation of tests/bench/zoo.tsv")
    parser.add_argument("pattern", nargs="?", default="", help="only bugs whose group and program match")
    parser.add_argument("--gyre", default="build/gyre")
    parser.add_argument("--runs", type=Path, default=Path("build/causes"))
    parser.add_argument("--time-budget", default="60", help="of each bisect, in seconds")
    options = parser.parse_args()
    for bug in bugs_in(options.table):
        if not re.search(options.pattern, f"{bug.group} {bug.name}"):
            continue
        store = options.runs / re.sub(r"\W+", "-", f"{bug.group} {bug.name}")
        run = failing_run(options.gyre, bug, store)
        before = used_seconds()
        said = ["no failing run"] if run is None else answer_of(
            [options.gyre, "bisect", str(run), "--store", str(store), "--time-budget", options.time_budget])
        print(bug.group, bug.name, bug.what, f"{used_seconds() - before:.1f}", *said, sep="\t", flush=True)


if __name__ == "__main__":
    main()
