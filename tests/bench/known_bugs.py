#!/usr/bin/env python3
"""Measures the CPU time that an untuned sweep needs to find each known bug (docs/results.md).

Install the systems first: workloads/adapters/install clusters etcd leveldb nats patroni prometheus pysyncobj redis zookeeper
The rows `garage`, `litestream` and `valkey` also need those programs in PATH, and `consul` in /usr/local/bin.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import resource
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
QUORUM = "--node-count 3 --nemesis partition,kill,pause,lag,slow,clock"
STACK = "--compose docker-compose.yaml --nemesis kill,partition"
WEB = f"{STACK} --date now --client 'TRAFFIC_SECONDS=60 pytest -qx tests'"
LEASES = "--node-count 3 --env BUG --nemesis kill,partition,pause,clock"


class Bug(NamedTuple):
    name: str
    options: str  # of `gyre sweep`
    is_held_out: bool = False  # not to be run while the search is being tuned
    cluster: str = ""  # in tests/clusters
    planted: str = ""  # the value of BUG
    sources: str = ""  # a directory in tests/bench, for a system without images


def adapter(workload: str, file: str) -> str:
    return f"-w {workload} --bin {shlex.quote(str(ROOT / 'workloads/adapters' / file))}"


BUGS = [
    Bug("bullmq", f"{STACK} --client test --repeat-client", cluster="bullmq"),
    Bug("etcd", f"{adapter('lin-kv', 'etcd.py')} {QUORUM}"),
    Bug("nats", f"{adapter('kafka', 'nats.py')} {QUORUM}"),
    Bug("pysyncobj", f"{adapter('g-set', 'pysyncobj_set.py')} {QUORUM}"),
    Bug("redis", f"{adapter('lin-kv', 'redis.py')} {QUORUM}"),
    Bug("zookeeper", f"{adapter('lin-kv', 'zookeeper.py')} {QUORUM}"),
    *(Bug(f"web/{bug}", WEB, cluster="web", planted=bug) for bug in ("no-reconnect", "no-requeue")),
    *(Bug(f"new/{name}", "default --nemesis standard", sources=f"../../workloads/examples/{name}") for name in ("garage", "litestream", "valkey")),
    Bug("celery", f"{STACK} --client test --repeat-client", True, "celery"),
    Bug("leveldb", f"{adapter('g-set', 'leveldb.py')} --node-count 1 --nemesis kill,disk --disk-faults full", True),
    Bug("zookeeper-snapshot", f"{adapter('lin-kv', 'zookeeper.py')} --node-count 3 --nemesis power", True),
    *(Bug(f"web/{bug}", WEB, True, "web", bug) for bug in ("late-key", "stale-cache")),
    # These systems have their default timeouts. Each but Consul has a fault file that shows its bug.
    Bug("slow/patroni", f"{STACK} -w ./rows.py", cluster="patroni", planted="async"),
    Bug("slow/prometheus", "--compose docker-compose.yaml -w ./samples.py --nemesis kill,clock", cluster="prometheus"),
    Bug("slow/consul", "-w ./registers.py --serve ./start-consul.sh --node-count 3 --env BUG --init-timeout 60 "
        "--nemesis kill,partition,pause", planted="default-reads", sources="consul"),
    Bug("slow/redis-cluster", "--compose docker-compose.yaml -w ./counters.py --nemesis kill,replace", True, "redis-cluster"),
    *(Bug(f"slow/{bug}", f"-w lin-kv --bin ./lease.py {LEASES}", bug == "rollback", planted=bug, sources="leases")
      for bug in ("no-expiry", "stale-backup", "rollback")),
    *(Bug(f"slow/{bug}", f"-w ./ledger.py --bin ./sessions.py {LEASES}", bug == "twice", planted=bug, sources="leases")
      for bug in ("no-reopen", "wall-clock", "twice")),
]


def rare_bugs() -> list[Bug]:
    """The planted bugs of tests/rare.tsv. Every third one is held out."""
    rows = [line.split("\t") for line in (ROOT / "tests/rare.tsv").read_text().splitlines()]
    options = {row[1]: row[2] for row in rows if row[0] == "options"}
    planted = [(options[row[1]], *row[2].split()) for row in rows if row[0] == "bug" and row[2].startswith("build/")]
    return [Bug(f"rare/{name}", f"{shared} --bin {shlex.quote(str(ROOT / program))} -- {flag} {name}", index % 3 == 2)
            for index, (shared, program, flag, name) in enumerate(planted)]


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def prepare(gyre: str, bug: Bug, scratch: Path) -> Path:
    """Returns the directory to run in. The images of a cluster are built once."""
    project = scratch / (bug.cluster or Path(bug.sources).name or "nodes")
    if not project.exists() and bug.sources:
        shutil.copytree(ROOT / "tests/bench" / bug.sources, project)
    if not project.exists() and bug.cluster:
        shutil.copytree(ROOT / "tests/clusters" / bug.cluster, project)
        archive = scratch / "images.tar"
        subprocess.run([ROOT / "tests/clusters/images.py", bug.cluster, archive], check=True)
        subprocess.run([gyre, "images", "add", archive], check=True, capture_output=True)
        archive.unlink()
        if bug.cluster == "web":
            subprocess.run(["./make-certificate.sh"], cwd=project, check=True, capture_output=True)
    project.mkdir(exist_ok=True)
    if bug.name.startswith("slow/"):
        shutil.copy(ROOT / "workloads/sdk/workload/gyre.py", project)
    return project


def measure(gyre: str, bug: Bug, project: Path, budget: float, options: list[str], block: int, first: int) -> str:
    """Sweeps in batches, because a sweep's own budget is wall time. `block` seeds share a start."""
    if block > 1:
        options = [*options, "--seeds-per-start", str(block)]
    start = cpu_seconds()
    runs: list[dict[str, object]] = []
    while (used := cpu_seconds() - start) < budget and all(run["valid"] is not False for run in runs):
        batch = max(1, min(len(runs), int((budget - used) * len(runs) / max(used, 0.001))))
        batch += -batch % block
        done = subprocess.run(
            [gyre, "sweep", "--seeds", f"{first + len(runs)}-{first + len(runs) + batch - 1}", "--stop-after", "1", "--jobs", "1",
             "--out", "runs.jsonl", "--doublecheck-ratio", "0", *options, *shlex.split(bug.options)],
            cwd=project, env={**os.environ, "BUG": bug.planted}, capture_output=True, text=True, check=False)
        if done.returncode > 2:
            return f"error: {done.stderr.strip()}"
        runs += map(json.loads, (project / "runs.jsonl").read_text().splitlines())
    unknown = sum(run["valid"] == "unknown" for run in runs)
    found = f"{runs[-1]['anomaly']}: {str(runs[-1]['text'])[:110]}" if runs[-1]["valid"] is False else "not found"
    return f"{used:6.1f} s {len(runs):5} seeds {unknown:3} unknown  {found}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre")
    parser.add_argument("bugs", nargs="*", help="names, or the groups web, slow, new and rare (default: all)")
    parser.add_argument("--budget", type=float, default=120, help="CPU seconds for each bug (default: 120)")
    parser.add_argument("--held-out", action="store_true", help="run the held-out bugs instead of the others")
    parser.add_argument("--options", default="", help="more options for each sweep")
    parser.add_argument("--directory", help="keeps projects and failed runs (default: a temporary directory)")
    parser.add_argument("--seeds-per-start", type=int, default=1, metavar="N", help="share starts (default: 1)")
    parser.add_argument("--first-seed", type=int, default=1, metavar="N", help="for another trial (default: 1)")
    parser.add_argument("--standard", action="store_true", help="use the standard faults instead of those chosen for each bug")
    args = parser.parse_intermixed_args()
    gyre = os.path.abspath(args.gyre)
    with tempfile.TemporaryDirectory() as temporary:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        for bug in BUGS + rare_bugs():
            if bug.is_held_out == args.held_out and (not args.bugs or {bug.name, bug.name.split("/")[0]} & set(args.bugs)):
                if args.standard:
                    bug = bug._replace(options=re.sub(r"--nemesis \S+", "--nemesis standard", bug.options))
                result = measure(gyre, bug, prepare(gyre, bug, scratch), args.budget, shlex.split(args.options),
                                 args.seeds_per_start, args.first_seed)
                print(f"{bug.name:27} {result}", flush=True)


if __name__ == "__main__":
    main()
