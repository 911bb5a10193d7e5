#!/usr/bin/env python3
"""Counts the summaries that name a fault which the failure does not need.

Each case runs seeds of real servers until one fails, and shrinks that run. The faults of the smaller run are the needed
ones. The summary under test is that of the original run. Runs that are already in DIRECTORY are used again.

Install the servers first: redis-server, python3-redis, mariadb-server-core, python3-pymysql, prometheus-alertmanager.
"""

import argparse
import json
import shlex
import shutil
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
MAX_SEEDS = 30


def stack(name, store, faults):
    return ("stacks", (f"--serve '/usr/bin/python3 -B {name}.py serve' --node {shlex.quote('n1=' + store)} --node-count 2 "
                       f"--client '/usr/bin/python3 -B {name}.py test' --latency 10 --time-limit 8 --nemesis {faults} "
                       "--nemesis-interval 1 --fault-targets n1"))


CASES = {
    "alertmanager": ("alertmanager", "-w ./silences.py --serve ./start-alertmanager.sh --node-count 3 --nemesis kill "
                     "--nemesis-interval 2 --rate 2 --time-limit 20"),
    "sentinel": ("stacks", f"-w lin-kv --bin {ROOT}/workloads/adapters/redis.py --node-count 3 --nemesis partition,kill,pause "
                 "--rate 10 --time-limit 30"),
    "shop": stack("shop", "redis-server --protected-mode no", "kill,pause,partition"),
    **{name: stack(name, "./store.sh redis", "kill,pause,partition")
       for name in ("cart", "invoices", "mailer", "signup", "wallet")},
    **{name: stack(name, "./store.sh sql", "pause,partition") for name in ("bank", "coupons")},
}


def run(gyre, directory, *words):
    return subprocess.run([gyre, *words], cwd=directory, capture_output=True, text=True, check=False)


def fail_and_shrink(gyre, directory, case, budget):
    """Stores the failed run in DIRECTORY/store, and the smaller run in DIRECTORY/small."""
    shutil.copytree(HERE / case[0], directory, dirs_exist_ok=True)
    shutil.copy(ROOT / "workloads/sdk/workload/gyre.py", directory)
    for seed in range(1, MAX_SEEDS + 1):
        done = run(gyre, directory, "test", "--seed", str(seed), *shlex.split(case[1]))
        assert done.returncode <= 2, done.stdout + done.stderr
        if done.returncode == 1 and len(faults_of(gyre, directory, "store")) > 1:
            done = run(gyre, directory, "shrink", "--store", "small", "--jobs", "1", "--time-budget", str(budget))
            (directory / "shrink.txt").write_text(done.stdout + done.stderr)
            return
    raise AssertionError(f"{directory.name} never fails")


def faults_of(gyre, directory, store):
    """The beginnings of the faults of a run, as (time, fault)."""
    lines = run(gyre, directory, "journal", f"{store}/latest", "--json", "--type", "fault").stdout.splitlines()
    records = [json.loads(line) for line in lines]
    return [(record["time"], record["body"]) for record in records if record["body"]["f"] in ("kill", "pause", "start-partition")]


def named_in(report, faults):
    """The faults that a moment names, as "gyre kills n1.", and a partition that only the summary mentions."""
    def is_named(time, fault):
        name = fault["f"].removeprefix("start-")
        return any(moment["time"] == time and moment["text"].lower().removeprefix("gyre ").startswith(name)
                   for moment in report["moments"])
    named = [(time, fault) for time, fault in faults if is_named(time, fault)]
    if "partition" in report["summary"] and not any(fault["f"] == "start-partition" for _, fault in named):
        named.append((None, {"f": "start-partition"}))
    return named


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directory", type=Path)
    parser.add_argument("gyre", type=Path, nargs="+", help="each explains the runs, and the first one makes them")
    parser.add_argument("--cases", default=",".join(CASES), help="names with commas (default: all)")
    parser.add_argument("--budget", type=int, default=60, help="seconds for each shrink (default: 60)")
    args = parser.parse_args()
    versions = [gyre.resolve() for gyre in args.gyre]
    counts = {gyre: {"needed": 0, "not needed": 0, "none": 0} for gyre in versions}
    for name in args.cases.split(","):
        directory = args.directory.resolve() / name
        if not (directory / "small/latest").exists():
            fail_and_shrink(versions[0], directory, CASES[name], args.budget)
        faults, needed = (faults_of(versions[0], directory, store) for store in ("store", "small"))
        results = []
        for gyre in versions:
            named = named_in(json.loads(run(gyre, directory, "explain", "--json").stdout), faults)
            is_needed = all(any(fault["f"] == other["f"] and time in (None, at) for at, other in needed) for time, fault in named)
            results.append("none" if not named else "needed" if is_needed else "not needed")
            counts[gyre][results[-1]] += 1
        print(f"{name:13} {len(needed)} of {len(faults):2} faults needed; names:", " | ".join(results), flush=True)
    for gyre, count in counts.items():
        print(gyre, count)


if __name__ == "__main__":
    main()
