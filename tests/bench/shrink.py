#!/usr/bin/env python3
"""Measures `gyre shrink` on unshrunk failures of every kind of run (docs/results.md).

For each failure it prints the CPU seconds and the runs until the failure is readable, the same until the search ends,
and the size before and after. A readable failure has at most 10 operations, 3 faults and 2 pauses.

The real systems need garage, litestream and valkey-server in PATH, and `workloads/adapters/install redis`.
"""

from __future__ import annotations

import argparse
import json
import math
import os
import pty
import re
import shutil
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
READABLE = {"operation": 10, "fault": 3, "pause": 2}
PAUSE_KINDS = ("late", "slow-packet", "slow-start", "container-fault")
BUSY = ("--node-count 5 --concurrency 10n --rate 100 --time-limit 20 --nemesis partition --nemesis-interval 5 "
        "--latency 10 --latency-dist exponential --p-loss 0.05")
NODES = "$ROOT/build/tests/nodes"
LIBRARY = "cp $ROOT/workloads/sdk/workload/gyre.py"


class Failure(NamedTuple):
    name: str
    command: str  # a `gyre test` or `gyre run` with {seed}
    seeds: str = "1-100"  # the first that fails is used
    setup: str = ""  # a shell command, run in an empty directory
    is_held_out: bool = False  # not to be shrunk while the search is being tuned


def system(name: str) -> str:
    return f"cp -rL $ROOT/tests/bench/failures/{name}/. ."


FAILURES = [
    Failure("broadcast", f"test --seed {{seed}} -w broadcast {BUSY} --bin {NODES}/cpp-broadcast-flood"),
    Failure("g-set", f"test --seed {{seed}} -w g-set {BUSY} --bin {NODES}/cpp-g-set -- --bug overwrites"),
    Failure("write-skew", "test --seed {seed} -w txn-list-append --rate 100 --time-limit 20 --latency 10 --key-count 6 "
            f"--latency-dist exponential --max-txn-length 4 --bin {NODES}/cpp-txn-occ -- --bug write-skew"),
    Failure("durable-raft", "test --seed s{seed} -w lin-kv --node-count 3 --time-limit 30 --nemesis kill,partition "
            f"--bin {NODES}/cpp-durable-raft -- --bug compares-terms-only"),
    Failure("busy-raft", "test --seed s{seed} -w lin-kv --node-count 3 --time-limit 30 --nemesis kill,partition --rate 100 "
            f"--bin {NODES}/cpp-durable-raft -- --bug compares-terms-only"),
    Failure("log-on-disk", "test --seed s{seed} -w lin-kv --node-count 1 --time-limit 10 --nemesis kill,power,disk "
            f"--disk-faults fsync-error --disk posix --crash-at call --bin {NODES}/cpp-log-kv -- --bug syncs-again"),
    Failure("sample", "test --seed s{seed} --nemesis kill", setup="$GYRE new python workload"),
    Failure("lease", "test --seed s{seed} -w lin-kv --bin ./lease.py --node-count 3 --env BUG=no-expiry "
            "--nemesis kill,partition,pause,clock", "40-100", "cp $ROOT/tests/bench/leases/*.py ."),
    Failure("garage", "test --seed s{seed}", "3-100", system("garage")),
    Failure("litestream", "test --seed s{seed}", "5-100", system("litestream")),
    Failure("valkey", "test --seed s{seed}", setup=system("valkey")),
    Failure("compose", "test --seed s{seed} --compose compose.yaml --nemesis partition --time-limit 10",
            setup="cp -rL $ROOT/docs/guides/compose/. . && ./make_image.py ../busybox.tar busybox && "
            "$GYRE images add ../busybox.tar"),
    Failure("sleep-race", "run --seed {seed} -- /usr/bin/python3 sleep_race.py",
            setup="cp $ROOT/tests/bench/failures/commands/sleep_race.py ."),
    Failure("wal-reset", "run --seed {seed} -- /usr/bin/python3 checkpoints.py", "1-1000",
            "cp $ROOT/tests/bench/sqlite/checkpoints.py ."),
    Failure("lock-order", "run --seed {seed} -- ./test", setup="cc -g -O1 -pthread $ROOT/tests/races/lock_order.c -o test"),
    Failure("docker", "run --seed {seed} --docker -- /usr/bin/python3 -BS audit.py",
            setup="cp $ROOT/tests/bench/failures/commands/audit.py $ROOT/tests/docker/docker_api.py . && "
            "python3 -B $ROOT/tests/docker/server_images.py ../redis.tar redis:7 && $GYRE images add ../redis.tar"),
    Failure("raft", f"test --seed {{seed}} -w lin-kv {BUSY} --bin {NODES}/cpp-raft -- --bug leader-reads-locally", "4-100",
            is_held_out=True),
    Failure("kafka", "test --seed {seed} -w kafka --node-count 1 --concurrency 10n --rate 100 --time-limit 20 "
            "--env PATH=/usr/bin:/bin --bin $ROOT/tests/nodes/python/kafka.py -- --bug stores-twice", is_held_out=True),
    Failure("threads", "test --seed {seed} -w unique-ids --node-count 1 --concurrency 10 --rate 400 --service-time 5 "
            f"--time-limit 20 --thread-schedule random --bin {NODES}/bad-racy-ids", is_held_out=True),
    Failure("ledger", "test --seed s{seed} -w ./ledger.py --bin ./sessions.py --node-count 3 --env BUG=wall-clock "
            "--nemesis kill,partition,pause,clock", setup=f"cp $ROOT/tests/bench/leases/*.py . && {LIBRARY} .",
            is_held_out=True),
    Failure("redis", "test --seed s{seed} -w lin-kv --node-count 3 --rate 20 --latency 5 --time-limit 10 "
            "--nemesis partition --bin $ROOT/workloads/adapters/redis.py", is_held_out=True),
    Failure("go", "run --seed {seed} -- ./test", setup="go build -o test $ROOT/tests/flaky/send_after_shutdown.go",
            is_held_out=True),
    Failure("python-pool", "run --seed {seed} -- /usr/bin/python3 queue_not_flushed.py",
            setup="cp $ROOT/tests/flaky/queue_not_flushed.py .", is_held_out=True),
]


class Cost(NamedTuple):
    cpu_seconds: float
    runs: int

    def __str__(self) -> str:
        return f"{self.cpu_seconds:6.1f} s {self.runs:5}"


def find(failure: Failure, project: Path, env: dict[str, str]) -> Path | None:
    """Stores the first run that fails, unless an earlier call has done that."""
    found = project.with_suffix(".found")
    if found.exists():
        return found.resolve()
    shutil.rmtree(project, ignore_errors=True)
    project.mkdir()
    subprocess.run(failure.setup, shell=True, cwd=project, env=env, check=True, stdout=subprocess.DEVNULL)
    first, last = map(int, failure.seeds.split("-"))
    for seed in range(first, last + 1):
        done = subprocess.run(f"$GYRE {failure.command.format(seed=seed)}", shell=True, cwd=project, env=env,
                              capture_output=True, text=True, check=False)
        if done.returncode > 2:
            raise RuntimeError(f"{failure.name}: {done.stderr}")
        if done.returncode == 1:
            found.symlink_to((project / "store/latest").resolve())
            return found.resolve()
    return None


def size_of(run: Path) -> dict[str, int]:
    record = json.loads((run / "run.json").read_text())
    decisions = map(json.loads, (run / "decisions.jsonl").read_text().splitlines())
    return {"operation": record["result"]["operations"], "node": len(record["config"]["nodes"]),
            "fault": sum("kind" in fault for fault in record["config"].get("faults", [])),  # an end has no kind
            "pause": sum(decision["kind"] in PAUSE_KINDS for decision in decisions)}


def cpu_seconds_of(pid: int) -> float:
    """Includes the children that the process has waited for."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def shrink(run: Path, project: Path, env: dict[str, str], budget: float) -> tuple[Cost | None, Cost, str]:
    """Reads the size of the best run from the status line, which needs a terminal."""
    terminal, its_end = pty.openpty()
    words = [env["GYRE"], "shrink", str(run), "--jobs", "1", "--time-budget", str(budget), "--no-timeline", "--json"]
    with subprocess.Popen(words, cwd=project, env={**env, "TERM": "dumb"}, stdout=its_end, stderr=its_end) as search:
        os.close(its_end)
        output, readable, runs = "", None, 0
        while True:
            try:
                text = os.read(terminal, 1 << 16).decode(errors="replace")
            except OSError:
                break
            output += text
            for status, count in re.findall(r"\x1b\[K([^\r\n]*?)(\d+) runs", text):
                runs = int(count)
                counts = re.findall(r"(\d+) (operation|fault|pause)", status)
                if readable is None and runs > 1 and counts and all(int(n) <= READABLE[what] for n, what in counts):
                    readable = Cost(cpu_seconds_of(search.pid), runs)
        os.close(terminal)
        usage = os.wait4(search.pid, 0)[2]
    return readable, Cost(usage.ru_utime + usage.ru_stime, runs), output


def measure(failure: Failure, scratch: Path, gyre: str, budget: float) -> float | None:
    """Prints a row, and returns the CPU seconds of the search."""
    project = scratch / failure.name
    env = {**os.environ, "GYRE": gyre, "ROOT": str(ROOT), "GYRE_IMAGES": str(scratch / "images")}
    run = find(failure, project, env)
    if run is None:
        print(f"{failure.name:13} no seed fails", flush=True)
        return None
    readable, whole, output = shrink(run, project, env, budget)
    project.with_suffix(".log").write_text(re.sub(r"\r\x1b\[K[^\r\n]*(?=\r\x1b)|\x1b\[K|\r", "", output))
    before, after = size_of(run), size_of(project / "store/latest")
    if readable is None and all(after[what] <= most for what, most in READABLE.items()):
        readable = whole
    end = "unfinished" if re.search("budget ran out|did not finish", output) else "finished"
    sizes = ", ".join(f"{before[what]} -> {after[what]} {what}s" for what in before if before[what] > 0)
    print(f"{failure.name:13} {str(readable or 'never'):>14}  {whole}  {end:10}  {sizes}", flush=True)
    return whole.cpu_seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre")
    parser.add_argument("failures", nargs="*", help="names (default: all)")
    parser.add_argument("--budget", type=float, default=100, help="seconds for each search (default: 100)")
    parser.add_argument("--held-out", action="store_true", help="shrink the held-out failures instead of the others")
    parser.add_argument("--jobs", type=int, default=1, help="searches at a time (default: 1)")
    parser.add_argument("--directory", help="keeps the failures for the next call (default: a temporary directory)")
    args = parser.parse_intermixed_args()
    chosen = [each for each in FAILURES if each.is_held_out == args.held_out and each.name in (args.failures or [each.name])]
    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(args.jobs) as pool:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        print(f"{'':13} {'readable':>8} {'runs':>5}  {'whole':>8} {'runs':>5}", flush=True)
        costs = pool.map(lambda each: measure(each, scratch, os.path.abspath(args.gyre), args.budget), chosen)
        logarithms = [math.log(cost) for cost in costs if cost is not None]
    print(f"geometric mean of {len(logarithms)} searches: {math.exp(sum(logarithms) / len(logarithms)):.1f} s")


if __name__ == "__main__":
    main()
