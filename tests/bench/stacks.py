#!/usr/bin/env python3
"""Measures how soon the default faults find a bug in an application's client library (docs/internals/benchmarks.md).

A name is a directory with a gyre.toml, such as an example with its packages installed. Or it is an npm package with its
version, such as bull@3.18.0, which libraries/app.js then uses. The server's programs must be in PATH.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
REDIS = 'service.db = "redis-server --port 7000 --protected-mode no --appendonly yes"'
POSTGRES = """setup.db = "initdb -U app --wal-segsize=1 --no-sync --locale=C data"
service.db = "postgres -D data -p 7000 -h '*' -k /tmp -c shared_buffers=8MB -c hba_file=hba.conf"
files = ["hba.conf"]"""
SERVERS = {"graphile-worker": POSTGRES, "pg-boss": POSTGRES, "postgres": POSTGRES, "mqtt": 'service.db = "mosquitto -c broker.conf"'}
FILES = {"hba.conf": "host all all all trust\n", "broker.conf": "listener 7000\nallow_anonymous true\nuser root\n"}


def install(package: str, project: Path) -> None:
    library = package.rpartition("@")[0]
    project.mkdir(exist_ok=True)
    subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--prefix", project, package], check=True)
    for path in "tests/bench/libraries/app.js", "workloads/examples/bullmq-watchdog/jobs.py", "workloads/sdk/workload/gyre.py":
        shutil.copy(ROOT / path, project)
    for name, text in FILES.items():
        (project / name).write_text(text)
    (project / "gyre.toml").write_text(f"""[default]
{SERVERS.get(library, REDIS)}
service.app = "node app.js {library}"
supervise = ["app"]
workload = "./jobs.py"
nemesis = ["standard"]
time-limit = 10
longest-outage = 300
""")


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def sweep(gyre: str, project: Path, first: int, count: int) -> str:
    """A bare sweep that does not shrink. The time includes the run without faults, and saving the failure."""
    start = cpu_seconds()
    done = subprocess.run([gyre, "sweep", "--seeds", f"{first}-{first + count - 1}", "--jobs", "1", "--shrink-budget", "0.1", "--json"],
                          cwd=project, capture_output=True, text=True, check=False)
    if done.returncode > 2:
        return f"error {done.returncode}: {done.stderr.strip()}"
    result = json.loads(done.stdout.splitlines()[-1])
    found = [f"{each['seed']} {each['group'][:20]}: {each['text'][:100]!r}" for each in result["failures"]]
    return f"{cpu_seconds() - start:6.1f} s  {found[0] if found else str(result['exercised']['seeds']) + ' seeds pass'}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre")
    parser.add_argument("names", nargs="+")
    parser.add_argument("--first-seeds", default="1", help="one for each trial, such as 101,201 (default: 1)")
    parser.add_argument("--count", type=int, default=12, help="seeds of a trial (default: 12)")
    parser.add_argument("--directory", help="keeps projects and failed runs (default: a temporary directory)")
    args = parser.parse_intermixed_args()
    with tempfile.TemporaryDirectory() as temporary:
        for name in args.names:
            project = Path(name) if Path(name).is_dir() else Path(args.directory or temporary, name)
            if not Path(name).is_dir():
                install(name, project)
            for first in map(int, args.first_seeds.split(",")):
                print(f"{project.name:24} {first:5} {sweep(os.path.abspath(args.gyre), project, first, args.count)}", flush=True)


if __name__ == "__main__":
    main()
