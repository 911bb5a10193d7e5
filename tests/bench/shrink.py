#!/usr/bin/env python3
"""Measures `gyre shrink` on unshrunk failures of every kind of run (docs/internals/benchmarks.md).

For each row, it shrinks the first failing seeds of a range. It prints the CPU seconds and the runs until the failure is
readable, the same until the search ends, and the size before and after. A readable failure has at most 10 operations,
3 faults and 2 pauses. To judge a change, use a range of seeds that you have not tuned on.

The rows of workloads/examples need the packages that their READMEs name. Redis needs `workloads/adapters/install redis`.
"""

from __future__ import annotations

import argparse
import json
import math
import os
import pty
import re
import shutil
import statistics
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
READABLE = {"operation": 10, "fault": 3, "pause": 2}
PAUSE_KINDS = ("late", "slow-packet", "slow-start", "container-fault")
BUSY = ("--node-count 5 --concurrency 10n --rate 100 --time-limit 20 --nemesis partition --nemesis-interval 5 "
        "--latency 10 --latency-dist exponential --p-loss 0.05")
NODES = "$ROOT/build/tests/programs/nodes"
LIBRARY = "cp $ROOT/workloads/sdk/workload/gyre.py"


class Failure(NamedTuple):
    name: str
    command: str  # a `gyre test` or `gyre run` with {seed}
    setup: str = ""  # a shell command, run in an empty directory


def system(name: str) -> str:
    return f"cp -rL $EXAMPLES/{name}/. ."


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
    Failure("sample", "test --seed s{seed} --nemesis kill", "$GYRE new python workload"),
    Failure("lease", "test --seed s{seed} -w lin-kv --bin ./lease.py --node-count 3 --env BUG=no-expiry "
            "--nemesis kill,partition,pause,clock", "cp $ROOT/tests/bench/leases/*.py ."),
    Failure("garage", "test --seed s{seed} --nemesis reset --time-limit 5", system("garage")),
    Failure("litestream", "test --seed s{seed}", system("litestream")),
    Failure("valkey", "test --seed s{seed}", system("valkey")),
    Failure("bullmq", "test --seed s{seed}", system("bullmq-watchdog")),
    Failure("ioredis", "test --seed s{seed} --nemesis reset", system("ioredis-resend")),
    Failure("psycopg", "test --seed s{seed} --fault-targets db", system("psycopg-pool")),
    Failure("rq", "test --seed s{seed}", system("rq-intermediate")),
    Failure("compose", "test --seed s{seed} --compose compose.yaml --nemesis partition --time-limit 10",
            "cp -rL $ROOT/docs/guides/compose/. . && ./make_image.py ../busybox.tar busybox && "
            "$GYRE images add ../busybox.tar"),
    Failure("sleep-race", "run --seed {seed} -- /usr/bin/python3 sleep_race.py",
            "cp $ROOT/tests/bench/failures/commands/sleep_race.py ."),
    Failure("wal-reset", "run --seed {seed} -- /usr/bin/python3 checkpoints.py",
            "cp $ROOT/tests/bench/sqlite/checkpoints.py ."),
    Failure("lock-order", "run --seed {seed} -- ./test", "cc -g -O1 -pthread $ROOT/tests/programs/flaky/races/lock_order.c -o test"),
    Failure("docker", "run --seed {seed} --docker -- /usr/bin/python3 -BS audit.py",
            "cp $ROOT/tests/bench/failures/commands/audit.py $ROOT/tests/e2e/docker/docker_api.py . && "
            "python3 -B $ROOT/tests/e2e/docker/server_images.py ../redis.tar redis:7 && $GYRE images add ../redis.tar"),
    Failure("raft", f"test --seed {{seed}} -w lin-kv {BUSY} --bin {NODES}/cpp-raft -- --bug leader-reads-locally"),
    Failure("kafka", "test --seed {seed} -w kafka --node-count 1 --concurrency 10n --rate 100 --time-limit 20 "
            "--env PATH=/usr/bin:/bin --bin $ROOT/tests/programs/nodes/python/kafka.py -- --bug stores-twice"),
    Failure("threads", "test --seed {seed} -w unique-ids --node-count 1 --concurrency 10 --rate 400 --service-time 5 "
            f"--time-limit 20 --thread-schedule random --bin {NODES}/bad-racy-ids"),
    Failure("ledger", "test --seed s{seed} -w ./ledger.py --bin ./sessions.py --node-count 3 --env BUG=wall-clock "
            "--nemesis kill,partition,pause,clock", f"cp $ROOT/tests/bench/leases/*.py . && {LIBRARY} ."),
    Failure("redis", "test --seed s{seed} -w lin-kv --node-count 3 --rate 20 --latency 5 --time-limit 10 "
            "--nemesis partition --bin $ROOT/workloads/adapters/redis.py"),
    Failure("go", "run --seed {seed} -- ./test", "go build -o test $ROOT/tests/programs/flaky/send_after_shutdown.go"),
    Failure("python-pool", "run --seed {seed} -- /usr/bin/python3 queue_not_flushed.py",
            "cp $ROOT/tests/programs/flaky/queue_not_flushed.py ."),
]


class Cost(NamedTuple):
    cpu_seconds: float
    runs: int

    def __str__(self) -> str:
        return f"{self.cpu_seconds:6.1f} s {self.runs:5}"


class Result(NamedTuple):
    name: str
    readable_after: float  # CPU seconds; infinite if it never became readable
    cpu_seconds: float
    has_grown: bool
    runs: Counter[str]  # by pass
    successes: Counter[str]


def find(failure: Failure, project: Path, env: dict[str, str], seeds: str, count: int) -> dict[int, Path]:
    """Stores the first runs that fail. A later call finds the verdicts next to the project."""
    known = project.with_suffix(".json")
    if not known.exists():
        shutil.rmtree(project, ignore_errors=True)
        project.mkdir()
        subprocess.run(failure.setup, shell=True, cwd=project, env=env, check=True, stdout=subprocess.DEVNULL)
    stores = json.loads(known.read_text()) if known.exists() else {}
    first, last = map(int, seeds.split("-"))
    found: dict[int, Path] = {}
    for seed in range(first, last + 1):
        if str(seed) not in stores:
            done = subprocess.run(f"$GYRE {failure.command.format(seed=seed)}", shell=True, cwd=project, env=env,
                                  capture_output=True, text=True, check=False)
            if done.returncode > 2:
                print(f"{failure.name} {seed}: {done.stderr}", flush=True)
                continue
            # A failed start, such as that of an example without its packages, would count as readable at once.
            if "(setup-failed)" in done.stdout:
                print(f"{failure.name:18} does not start: see {project}/store/latest", flush=True)
                return found
            stores[str(seed)] = str((project / "store/latest").resolve()) if done.returncode == 1 else None
            known.write_text(json.dumps(stores))
        if stores[str(seed)]:
            found[seed] = Path(stores[str(seed)])
        if len(found) == count:
            return found
    print(f"{failure.name:18} only {len(found)} of these seeds fail", flush=True)
    return found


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


def measure(name: str, run: Path, project: Path, env: dict[str, str], budget: float) -> Result:
    """Prints a row."""
    readable, whole, output = shrink(run, project, env, budget)
    log = re.sub(r"\r\x1b\[K[^\r\n]*(?=\r\x1b)|\x1b\[K|\r", "", output)
    project.with_name(f"{name}.log").write_text(log)
    printed = json.loads(log.splitlines()[-1]) if log.endswith("}\n") else {"store": run}
    before, after = size_of(run), size_of(project / printed["store"])
    readable = (readable or whole) if all(after[what] <= most for what, most in READABLE.items()) else None
    end = "ERROR" if "after" not in printed else "unfinished" if re.search("budget ran out|did not finish", log) else "finished"
    sizes = ", ".join(f"{before[what]} -> {after[what]} {what}s" for what in before if before[what] > 0)
    print(f"{name:18} {str(readable or 'never'):>14}  {whole}  {end:10}  {sizes}", flush=True)
    runs, successes = (Counter({each["name"]: each[field] for each in printed.get("passes", [])}) for field in ("runs", "successes"))
    return Result(name, readable.cpu_seconds if readable else math.inf, whole.cpu_seconds,
                  any(after[what] > before[what] for what in before), runs, successes)


def print_summary(results: list[Result]) -> None:
    times = [each.readable_after for each in results]
    worst = max(results, key=lambda each: each.readable_after)
    print(f"\n{sum(time <= 60 for time in times)} of {len(results)} are readable within a CPU minute, and "
          f"{sum(each.has_grown for each in results)} grew. Until readable: median {statistics.median(times):.1f} s, "
          f"worst {worst.readable_after:.1f} s ({worst.name}). "
          f"Until the end: median {statistics.median(each.cpu_seconds for each in results):.1f} s.\n")
    for name in sorted({name for each in results for name in each.runs}):
        print(f"{name:18} {sum(each.successes[name] for each in results):4} of {sum(each.runs[name] for each in results)} runs")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre")
    parser.add_argument("failures", nargs="*", help="names (default: all)")
    parser.add_argument("--seeds", default="1-300", help="the range in which to look for failures (default: 1-300)")
    parser.add_argument("--count", type=int, default=3, help="failing seeds of each row (default: 3)")
    parser.add_argument("--budget", type=float, default=60, help="seconds for each search, or 0 to only find (default: 60)")
    parser.add_argument("--jobs", type=int, default=1, help="rows at a time (default: 1)")
    parser.add_argument("--examples", default=ROOT / "workloads/examples", help="the examples, with their packages installed")
    parser.add_argument("--directory", help="keeps the failures for the next call (default: a temporary directory)")
    args = parser.parse_intermixed_args()
    rows = {each.name: each for each in FAILURES}
    if unknown := set(args.failures) - rows.keys():
        parser.error(f"there is no row {min(unknown)}; choose from {', '.join(rows)}")
    with tempfile.TemporaryDirectory() as temporary, ThreadPoolExecutor(args.jobs) as pool:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        env = {**os.environ, "GYRE": os.path.abspath(args.gyre), "ROOT": str(ROOT), "GYRE_IMAGES": str(scratch / "images"),
               "EXAMPLES": os.path.abspath(args.examples)}

        def measure_row(name: str) -> list[Result]:
            found = find(rows[name], scratch / name, env, args.seeds, args.count)
            return [measure(f"{name}-{seed}", run, scratch / name, env, args.budget) for seed, run in found.items() if args.budget]

        print(f"{'':18} {'readable':>8} {'runs':>5}  {'whole':>8} {'runs':>5}", flush=True)
        results = [each for row in pool.map(measure_row, args.failures or rows) for each in row]
    if results:
        print_summary(results)


if __name__ == "__main__":
    main()
