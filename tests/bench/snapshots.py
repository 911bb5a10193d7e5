#!/usr/bin/env python3
"""Measures the CPU time of sweep, shrink and bisect without and with snapshots, in turn (docs/internals/benchmarks.md).

Install the systems first: workloads/adapters/install clusters etcd postgresql zookeeper
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import subprocess
import tempfile
from pathlib import Path

from known_bugs import ROOT, Bug, adapter, cpu_seconds, prepare

BLOCK = 8
SWEEP = "sweep --fixed --jobs 1 --doublecheck-ratio 0 --out runs.jsonl"
LOAD = "--rate 30 --concurrency 4n --latency 10 --latency-dist exponential"
QUORUM = f"{LOAD} --node-count 3 --nemesis partition --nemesis-interval 3"
COMPOSE = "--compose docker-compose.yaml"

# Each system has a bug or a weak setting, so that there is a failure to search.
SYSTEMS = [
    Bug("postgresql", f"{adapter('bank', 'postgresql.py')} {LOAD} --node-count 2 -- --isolation=read-committed"),
    Bug("web", f"{COMPOSE} --date now --client 'TRAFFIC_SECONDS=10 pytest -qx tests' --nemesis kill,partition",
        cluster="web", planted="late-key"),
    Bug("python", f"-w lin-kv --bin {shlex.quote(str(ROOT / 'tests/programs/nodes/python/raft.py'))} {QUORUM} -- --bug reads-locally"),
    Bug("etcd", f"{adapter('lin-kv', 'etcd.py')} {QUORUM} -- --serializable"),
    Bug("zookeeper", f"{adapter('lin-kv', 'zookeeper.py')} {QUORUM} -- --no-sync"),
    Bug("rabbitmq", f"{COMPOSE} --rate 1", cluster="rabbitmq", planted="expires"),
]


def timed(gyre: str, system: Bug, project: Path, words: str) -> tuple[float, str]:
    start = cpu_seconds()
    done = subprocess.run([gyre, *shlex.split(words)], cwd=project, env={**os.environ, "BUG": system.planted},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode > 2:
        raise SystemExit(f"gyre {words}\n{done.stdout}")
    return cpu_seconds() - start, " ".join(done.stdout.split())


def measure_restore(gyre: str, system: Bug, project: Path) -> None:
    """Uses runs that end right after their start, so both figures include the teardown."""
    options = re.sub(r"--client '.*'", "--client true", system.options)
    empty = f"{SWEEP} --time-limit 0.001 --converge-within 0"
    start, few, more = (timed(gyre, system, project, f"{empty} --seeds 1-{size} --seeds-per-start {size} {options}")[0]
                        for size in (1, 2, 2 + 2 * BLOCK))
    print(f"{system.name:11} start {start:.2f} s, restore {(more - few) / (2 * BLOCK):.2f} s", flush=True)


def measure(gyre: str, system: Bug, project: Path) -> None:
    failures: list[str] = []
    for size in (1, BLOCK):
        seconds, _ = timed(gyre, system, project,
                           f"{SWEEP} --seeds 1-{BLOCK} --time-limit 10 --seeds-per-start {size} {system.options}")
        runs = [json.loads(line) for line in (project / "runs.jsonl").read_text().splitlines()]
        invalid = [run["store"] for run in runs if run["valid"] is False]
        failures += invalid
        print(f"{system.name:11} sweep --seeds-per-start {size} {seconds:6.1f} s  {len(invalid)} of {BLOCK} invalid", flush=True)
    for command in ("shrink", "bisect") if failures else ():
        for option in ("--no-snapshots", ""):
            seconds, printed = timed(gyre, system, project, f"{command} --jobs 1 {option} {failures[0]}")
            count = int(re.findall(r"(\d+) runs, [\d.]+ s", printed)[-1])
            notes = [note for note in ("time budget ran out", "differed from its replay") if note in printed]
            notes += re.findall(r"\d+ operations?(?=, \d+ fault)", printed)[:1]
            print(f"{system.name:11} {command} {option:18} {seconds:6.1f} s {count:4} runs {seconds / count:6.2f} s each ",
                  "; ".join(notes), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre")
    parser.add_argument("systems", nargs="*", help=f"default: {' '.join(system.name for system in SYSTEMS)}")
    parser.add_argument("--directory", help="keeps projects and failed runs (default: a temporary directory)")
    parser.add_argument("--restores", action="store_true", help="compare a start with a restore instead")
    args = parser.parse_intermixed_args()
    gyre = os.path.abspath(args.gyre)
    with tempfile.TemporaryDirectory() as temporary:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        for system in SYSTEMS:
            if not args.systems or system.name in args.systems:
                (measure_restore if args.restores else measure)(gyre, system, prepare(gyre, system, scratch))


if __name__ == "__main__":
    main()
