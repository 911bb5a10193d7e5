#!/usr/bin/env python3
"""Runs the same seeds on this machine and in the arm64 one, and compares the digests: one line a seed.

usage: digests.py [--quick] [WORD...]    (--quick: the first seed of each program; WORD: of programs with one in their names)
       digests.py --build FOLDER ...     prints the digests of the gyre in that folder alone
"""

import hashlib
import json
import os
import re
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.normpath(os.path.join(HERE, "../../.."))

PARTITIONS = ["--nemesis", "partition", "--nemesis-interval", "2"]
KILLS = ["--nemesis", "kill", "--nemesis-interval", "2"]
# The workload, its node (BUILD: the folder that gyre was built in), and more options. No node asks the processor for
# random numbers, as C++'s std::random_device does on x86-64 alone.
RUNS = [
    ("echo", "BUILD/tests/programs/nodes/cpp-echo", []),
    ("broadcast", "BUILD/tests/programs/nodes/cpp-broadcast", PARTITIONS),
    ("broadcast", "BUILD/tests/programs/nodes/cpp-broadcast", KILLS),
    ("unique-ids", "tests/programs/nodes/python/unique-ids.py", []),
    ("g-set", "tests/programs/nodes/python/g-set.py", KILLS),
    ("pn-counter", "tests/programs/nodes/python/pn-counter.py", PARTITIONS),
    ("kafka", "tests/programs/nodes/python/kafka.py", ["--node-count", "1"]),
    ("txn-list-append", "tests/programs/nodes/python/txn-occ.py", []),
    ("lin-kv", "tests/programs/nodes/node/lin-kv-proxy.js", []),
    ("echo", "tests/programs/nodes/ruby/echo.rb", []),
    ("echo", "BUILD/tests/programs/nodes/go-echo", []),
    ("echo", "BUILD/tests/programs/nodes/java-echo", []),
]
# The JVM sleeps at startup only on x86-64, which delays the whole run. So its history is compared, not its digest.
STARTS_LATER_ON_X86_64 = "BUILD/tests/programs/nodes/java-echo"
# An emulator may need minutes for a step.
COMMON = ["--node-count", "2", "--rate", "20", "--time-limit", "4", "--latency", "10", "--latency-dist", "exponential",
          "--step-wall-limit", "3600"]
SEEDS = range(1, 4)


def chosen(words):
    seeds = SEEDS[:1] if "--quick" in words else SEEDS
    words = [word for word in words if word != "--quick"]
    return [(run, seed) for run in RUNS if not words or any(word in run[1] for word in words) for seed in seeds]


def history_digest(folder):
    """A hash of a stored run's history, with times counted from the first operation."""
    with open(f"{folder}/history.jsonl", encoding="utf-8") as file:
        _header, *events = map(json.loads, file)
    shifted = [{**event, "time": event["time"] - events[0]["time"]} for event in events]
    return f"history of {len(events)} events {hashlib.sha256(json.dumps(shifted).encode()).hexdigest()[:32]}"


def digest(build, run, seed):
    """The digest to compare and the run's grade, or the end of gyre's output if it has none. The first seed is run twice."""
    workload, node, options = run
    command = [f"{build}/gyre", "test", "-w", workload, "--bin", node.replace("BUILD", build), *COMMON, *options, "--seed",
               str(seed), "--store", f"{build}/digests", *(["--doublecheck"] if seed == SEEDS[0] else [])]
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    found = re.search(r"determinism (\w+), digest ([0-9a-f]{32})", done.stdout)
    if not found:
        return f"none, status {done.returncode}: {done.stdout.strip()[-200:]!r}"
    value = history_digest(f"{build}/digests/latest") if node == STARTS_LATER_ON_X86_64 else found.group(2)
    return f"{value} {found.group(1)}"


def compare(words):
    there = subprocess.Popen([f"{HERE}/machine", "run", "tests/platform/arm64/digests.py", "--build", "build-arm64", *words],
                             stdout=subprocess.PIPE, text=True)
    print("| workload | program | seed | digest on x86-64 | on arm64 |\n|---|---|---|---|---|")
    runs, equal = chosen(words), 0
    for run, seed in runs:
        ours, theirs = digest("build", run, seed), there.stdout.readline().strip()
        same = ours == theirs and not ours.startswith("none")
        equal += same
        print(f"| {run[0]} | {os.path.basename(run[1])} | {seed} | {ours} | {'the same' if same else theirs} |", flush=True)
    print(f"\n{equal} of {len(runs)} are the same")
    return equal < len(runs)


def main():
    os.chdir(ROOT)
    # Both machines must run Debian's interpreters. Another build of Python behaves differently.
    os.environ["PATH"] = "/usr/bin:" + os.environ["PATH"]
    words = sys.argv[1:]
    if words[:1] != ["--build"]:
        return compare(words)
    for run, seed in chosen(words[2:]):
        print(digest(words[1], run, seed), flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
