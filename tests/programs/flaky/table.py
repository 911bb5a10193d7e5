#!/usr/bin/env python3
"""Runs `gyre run` on each flaky test of a folder, and prints a row of a table for it.

A failure must come again with one digest, and the mended form of each test, which the argument `fixed` chooses, must
pass with every seed. Else the exit status is 1. Tests whose language is not installed are left out.

usage: table.py [--gyre PROGRAM] [--native RUNS] [--controls SEEDS] [FOLDER]
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
DATE = ("--date", "2031-05-17")
REPEATS = 10
NATIVE_LIMIT_S = 5

# By ending: the command that builds a test, if any, and the one that runs it. {file} is its source, {name} that without
# its ending, {main} its first class.
LANGUAGES = {
    ".c": ("cc -g -O1 -pthread {file} -o {name}", "./{name}"),
    ".cc": ("c++ -std=c++23 -g -O0 -pthread {file} -o {name}", "./{name}"),
    ".go": ("go build -o {name} {file}", "./{name}"),
    ".java": ("javac {file}", "java {main}"),
    ".js": ("", "node {file}"),
    ".py": ("", "python3 {file}"),
    ".rs": ("rustc -g {file} -o {name}", "./{name}"),
    ".sh": ("", "bash {file}"),
}


def command_for(source: Path) -> list[str] | None:
    """Builds the test in the current directory; None if its tools are missing."""
    found = re.search(r"^(?:public )?class (\w+)", source.read_text(encoding="utf-8"), re.M)
    words = {"file": source.name, "name": source.stem, "main": found.group(1) if found else ""}
    build, run = (line.format(**words).split() for line in LANGUAGES[source.suffix])
    if not shutil.which((build or run)[0]):
        return None
    shutil.copy(source, ".")
    if build:
        subprocess.run(build, check=True)
    return run


def fails_natively(command: list[str]) -> bool:
    try:
        return subprocess.run(command, capture_output=True, timeout=NATIVE_LIMIT_S, check=False).returncode != 0
    except subprocess.TimeoutExpired:
        return True


def processor_seconds(pid: int) -> float:
    """Of a process and the children that it has waited for."""
    fields = Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def search(gyre: str, command: list[str]) -> tuple[int | None, float, str]:
    """The first seed that fails, the processor time until then, and the sentence that says why."""
    words = [gyre, "run", *DATE, "--jobs", "1", "--time-budget", "300", "--", *command]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as run:
        assert run.stdout is not None
        seed = re.match(r"Seed (\d+) fail", run.stdout.readline())
        seconds = processor_seconds(run.pid)
        why = re.search(r":  \S*gyre run .*\n\n(.*)", run.stdout.read())
    return int(seed.group(1)) if seed else None, seconds, why.group(1) if why else ""


def repeats_exactly(gyre: str, command: list[str], seed: int) -> bool:
    words = [gyre, "run", *DATE, "--json", "--seed", str(seed), "--", *command]
    results = [json.loads(subprocess.run(words, capture_output=True, check=False).stdout.splitlines()[-1])
               for _ in range(REPEATS)]
    return {(each["valid"], each["grade"], each["digest"]) for each in results} == {(False, "exact", results[0]["digest"])}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", nargs="?", type=Path, default=HERE)
    parser.add_argument("--gyre", default=os.environ.get("GYRE", str(HERE.parents[2] / "build/gyre")))
    parser.add_argument("--native", type=int, default=100, help="runs without gyre")
    parser.add_argument("--controls", type=int, default=30, help="seeds of each mended form")
    options = parser.parse_args()
    gyre = os.path.abspath(options.gyre)
    sources = sorted(path.resolve() for path in options.folder.iterdir() if path.suffix in LANGUAGES)
    wrong = []
    print("| test | native | seed | seconds | why |\n|---|---|---|---|---|")
    for source in sources:
        with tempfile.TemporaryDirectory(prefix="flaky-") as scratch:
            os.chdir(scratch)
            command = None if source.samefile(__file__) else command_for(source)
            if command is None:
                continue
            native = sum(fails_natively(command) for _ in range(options.native))
            seed, seconds, why = search(gyre, command)
            print(f"| `{source.name}` | {native} | {seed or '-'} | {seconds:.1f} | {why} |", flush=True)
            if seed is not None and not repeats_exactly(gyre, command, seed):
                wrong.append(f"{source.name}: seed {seed} is not the same each time")
            control = [gyre, "run", *DATE, "--seeds", f"1-{options.controls}", "--", *command, "fixed"]
            if options.controls > 0 and subprocess.run(control, capture_output=True, check=False).returncode != 0:
                wrong.append(f"{source.name}: its mended form fails")
    print(*wrong, sep="\n")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
