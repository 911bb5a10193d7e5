#!/usr/bin/env python3
"""Measures the CPU time, the ptrace stops and gyre's own system calls for one operation or message.

Each figure is the difference between a run and one that is ten times as long, which cancels the startup. The native
control feeds the same operations to the same workload program, one at a time, with the servers on localhost. It does
not generate or check operations. The plain loop sends the Python sample's requests without gyre's library, and
includes the startup. Counting system calls needs strace.
"""

from __future__ import annotations

import argparse
import json
import os
import resource
import shlex
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

import tomllib  # type: ignore[import]  # Python 3.11; mypy checks for an older version

ROOT = Path(__file__).resolve().parents[2]
LANGUAGES = ("python", "go", "java", "javascript", "rust")
RATE = 100  # operations per virtual second
FIRST_SEEDS = (1, 101, 201, 301, 401)
BROADCASTS = {"broadcast": (25, "build/tests/nodes/cpp-broadcast-flood"), "go-broadcast": (5, "build/tests/nodes/go-broadcast"),
              "python-broadcast": (5, "tests/nodes/python/broadcast.py")}
PLAIN_LOOP = """import http.client, json, sys
for op in json.load(sys.stdin):
    connection = http.client.HTTPConnection("localhost", 8000, timeout=2)
    connection.request("POST", f"/{op['f']}/{op['key']}/{op['who']}")
    connection.getresponse()
"""


def cpu_seconds() -> float:
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def simulate(gyre: Path, *options: object) -> tuple[float, dict[str, Any]]:
    """Returns the CPU time of a valid run, and its result with the number of stops."""
    before = cpu_seconds()
    output = subprocess.check_output([gyre, "test", "--seed", "1", "--json", "--rate", str(RATE), *map(str, options)])
    used, result = cpu_seconds() - before, json.loads(output.splitlines()[-1])
    stops: list[int] = []
    json.loads(Path(result["store"], "run.json").read_bytes(), object_hook=lambda each: stops.append(each.get("stops", 0)))
    return used, {**result, "stops": sum(stops)}


def count_calls(gyre: Path, unit: str, *options: object) -> float:
    """Returns the system calls of gyre's own thread for each unit, from a run of one second and one of two."""
    counts = []
    for seconds in "1", "2":
        with tempfile.NamedTemporaryFile("r") as table:
            output = subprocess.check_output(["strace", "-c", "-U", "calls,name", "-o", table.name, str(gyre), "test", "--seed", "1",
                                              "--json", "--rate", str(RATE), "--time-limit", seconds, *map(str, options)])
            counts.append((int(table.read().split()[-2]), int(json.loads(output.splitlines()[-1])[unit])))
    return (counts[1][0] - counts[0][0]) / (counts[1][1] - counts[0][1])


def feed(workload: str, bodies: list[dict[str, Any]]) -> None:
    with subprocess.Popen(shlex.split(workload), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
        assert client.stdin and client.stdout
        for number, body in enumerate(bodies, 1):
            print(json.dumps({"src": "c1", "dest": "workload", "body": {**body, "msg_id": number}}), file=client.stdin, flush=True)
            if (reply := json.loads(client.stdout.readline())["body"]).get("outcome", "ok") != "ok":
                sys.exit(f"A native operation failed: {reply}")
        client.kill()


def run_natively(test: dict[str, Any], store: str, is_plain: bool = False) -> float:
    history = [json.loads(line) for line in Path(store, "history.jsonl").read_bytes().splitlines()]
    bodies: list[dict[str, Any]] = [{"type": "init", "node_id": "workload", "node_ids": ["localhost"]}]
    bodies += [{"type": "invoke", "node": "localhost", "op": {"f": op["f"], **op["value"]}} for op in history if op.get("type") == "invoke"]
    before = cpu_seconds()
    commands = test["service"].values() if "service" in test else [test["serve"]]
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:  # a node's files are in memory too
        shutil.copytree(".", folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("store", "target"))
        for script in Path(folder).glob("*.py"):
            script.write_text(script.read_text(encoding="utf-8").replace('"db"', '"localhost"'), encoding="utf-8")
        servers = [subprocess.Popen(shlex.split(command), cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                   for command in commands]
        try:
            for _ in range(100):
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", 8000)) != 0:
                        time.sleep(0.1)
            if is_plain:
                subprocess.run(["python3", "-c", PLAIN_LOOP], input=json.dumps([body["op"] for body in bodies[1:]]), text=True, check=True)
            else:
                feed(test["workload"], bodies)
        finally:
            for server in servers:
                server.kill()
                server.wait()
    return cpu_seconds() - before


def compare(builds: list[Path], unit: str, seconds: int, *options: object) -> list[dict[str, Any]]:
    """Prints the cost for each build, and returns the results of the last build's two runs."""
    for gyre in builds:
        (short_time, short), (long_time, long) = (simulate(gyre, "--time-limit", limit, *options) for limit in (seconds, 10 * seconds))
        count = long[unit] - short[unit]
        print(f"  {gyre}: {(long_time - short_time) / count * 1000:.3f} ms, {(long['stops'] - short['stops']) / count:.1f} stops, "
              f"{count_calls(gyre, unit, *options):.1f} system calls; "
              f"{short_time:.1f} s for {short[unit]} {unit}, {long_time:.1f} s for {long[unit]}", flush=True)
    return [short, long]


def measure_operations(builds: list[Path], seconds: int, has_plain_loop: bool = False) -> None:
    text = Path("gyre.toml").read_text(encoding="utf-8")
    test = tomllib.loads(text)["default"]
    subprocess.run(test.get("prepare", "true"), shell=True, check=True)
    Path("gyre.toml").write_text(text.replace("\nprepare", "\n# prepare"), encoding="utf-8")
    short, long = compare(builds, "operations", seconds, "--nemesis", "none")
    used = run_natively(test, long["store"]) - run_natively(test, short["store"])
    print(f"  native: {used / (long['operations'] - short['operations']) * 1000:.3f} ms", flush=True)
    if has_plain_loop:
        print(f"  plain loop: {run_natively(test, long['store'], is_plain=True):.1f} s for {long['operations']}", flush=True)


def measure_sweeps(builds: list[Path]) -> None:
    """The Python sample, from `gyre sweep` to its saved failure."""
    for gyre in builds:
        times = []
        for first in FIRST_SEEDS:
            with tempfile.TemporaryDirectory() as folder:
                subprocess.run([gyre, "new", "python", "workload"], cwd=folder, check=True, capture_output=True)
                before = cpu_seconds()
                subprocess.run([gyre, "sweep", "--jobs", "1", "--seeds", f"{first}-{first + 99}"], cwd=folder, check=False, capture_output=True)
                times.append(cpu_seconds() - before if any(Path(folder).glob("seeds/*.json")) else float("inf"))
        print(f"  {gyre}: median {statistics.median(times):.1f} s of {', '.join(f'{each:.1f}' for each in times)}", flush=True)


def main() -> None:
    rows = (*LANGUAGES, "redis", *BROADCASTS, "sweep")
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", metavar="GYRE", type=lambda text: Path(text).resolve(), nargs="+")
    parser.add_argument("--only", action="append", choices=rows)
    parser.add_argument("--seconds", type=int, default=4, help="virtual seconds of the shorter run (default: 4)")
    options = parser.parse_args()
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    for row in options.only or rows:
        print(row, flush=True)
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            if row in LANGUAGES:
                subprocess.run([options.builds[-1], "new", row, "workload"], check=True, capture_output=True)
                measure_operations(options.builds, options.seconds, has_plain_loop=row == "python")
            elif row == "redis":
                shutil.copytree(ROOT / "docs/guides/workers", ".", dirs_exist_ok=True)
                measure_operations(options.builds, options.seconds)
            elif row in BROADCASTS:
                compare(options.builds, "messages", 2, "-w", "broadcast", "--node-count", BROADCASTS[row][0], "--latency", 10,
                        "--bin", ROOT / BROADCASTS[row][1])
            else:
                measure_sweeps(options.builds)


if __name__ == "__main__":
    main()
