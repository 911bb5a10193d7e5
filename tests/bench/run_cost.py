#!/usr/bin/env python3
"""Measures the CPU time of a seed of `gyre run`, in native runs of the same test suite (docs/internals/benchmarks.md).

The suites are those of other projects. Install them first:

    tools/install-packages golang-go golang-golang-x-sync-dev golang-github-hashicorp-golang-lru-dev \\
        golang-github-hashicorp-yamux-dev googletest libglib2.0-tests libpython3.11-testsuite libguava-testlib-java junit4 npm
"""

from __future__ import annotations

import argparse
import os
import re
import resource
import shlex
import statistics
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

NATIVE_RUNS = 5
GOCODE = "/usr/share/gocode/src"
GTEST = "/usr/src/googletest/googletest"
JARS = ":".join(f"/usr/share/java/{name}.jar" for name in ("junit4", "hamcrest", "guava", "guava-testlib"))


class Suite(NamedTuple):
    name: str
    build: str  # a shell command, run once in the suite's directory
    command: str


def go_standard(package: str) -> Suite:
    """The standard library is not the user's code, so these binaries have no line breakpoints."""
    return Suite(f"go/{package}", f'cp -r "$(go list -f "{{{{.Dir}}}}" {package})"/. . && go test -c -o suite {package}',
                 "./suite -test.short")


def go_module(module: str, package: str, options: str = "") -> Suite:
    return Suite(f"go/{Path(module, package).name}", f"cp -rL {GOCODE}/{module}/. . && go test -vet=off -c -o suite ./{package}",
                 f"./suite -test.short {options}")


def glib(name: str) -> Suite:
    """A stripped program that calls a stripped library."""
    return Suite(f"c/glib-{name}", f"cp /usr/libexec/installed-tests/glib/{name} suite", "./suite")


SUITES = [
    *map(go_standard, ("sync", "database/sql", "net/http/httptest", "log", "io", "context")),
    go_module("golang.org/x/sync", "errgroup", "-test.run Test"),
    go_module("github.com/hashicorp/golang-lru", "."),
    go_module("github.com/hashicorp/yamux", ".", "-test.run 'Accept|Close|Ping|Window|Backlog'"),
    *(Suite(f"python/{name}", "", f"/usr/bin/python3 -m unittest test.test_{name}") for name in ("queue", "sched", "threading_local")),
    *map(glib, ("asyncqueue", "cond", "once")),
    Suite("c/googletest", f"cp -r {GTEST}/. . && c++ -g -O1 -pthread -I. -Iinclude src/gtest-all.cc src/gtest_main.cc "
          "test/googletest-port-test.cc -o suite", "./suite --gtest_filter='Mutex*:Thread*-*Death*'"),
    Suite("java/guava", "", f"java -cp {JARS} org.junit.runner.JUnitCore com.google.common.collect.testing.TestsForQueuesInJavaUtil"),
    Suite("node/fastq", "npm install --silent --prefix . fastq@1.17.1 tape@5 && cp -r node_modules/fastq/. .", "node test/test.js"),
]


def cpu_seconds(command: list[str], directory: Path) -> tuple[float, subprocess.CompletedProcess[str]]:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run(command, cwd=directory, capture_output=True, text=True, errors="replace", check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, done


def seed_cost(gyre: str, options: list[str], seeds: int, suite: Suite, directory: Path) -> tuple[float, int]:
    """Returns the mean CPU seconds of a seed, and the number of seeds that did not pass.

    A search that stops at a failure also explains it. Only the seeds count here, so such a search is repeated around it.
    """
    total, failed, ranges = 0.0, 0, [(1, seeds)]
    while ranges:
        first, last = ranges.pop()
        which = ["--seed", str(first)] if first == last else ["--seeds", f"{first}-{last}", "--jobs", "1", "--time-budget", "3600"]
        words = [gyre, "run", *options, *which, "--", *shlex.split(suite.command)]
        bad = None if first == last else first_failure(words, directory)
        if isinstance(bad, int):
            ranges += [(low, high) for low, high in ((first, bad - 1), (bad, bad), (bad + 1, last)) if low <= high]
        elif bad is None:
            seconds, done = cpu_seconds(words, directory)
            total, failed = total + seconds, failed + (done.returncode != 0)
        else:
            total += bad
    return total / seeds, failed


def first_failure(words: list[str], directory: Path) -> int | float:
    """Returns the first seed that does not pass, or the CPU seconds of a search in which all pass."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    with subprocess.Popen(words, cwd=directory, stdout=subprocess.PIPE, text=True, errors="replace") as run:
        assert run.stdout is not None
        found = re.match(r"Seed (\d+) ", run.stdout.readline())
        if found:
            run.terminate()
        run.stdout.read()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return int(found.group(1)) if found else after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre")
    parser.add_argument("suites", nargs="*", help="names, or the groups go, python, c, java and node (default: all)")
    parser.add_argument("--seeds", type=int, default=10, help="seeds with pauses (default: 10)")
    parser.add_argument("--directory", help="keeps the built suites (default: a temporary directory)")
    args = parser.parse_intermixed_args()
    gyre = os.path.abspath(args.gyre)
    ratios = []
    print(f"{'suite':24} {'native':>8} {'--late 0':>9} {'a seed':>9}  seeds that fail")
    with tempfile.TemporaryDirectory() as temporary:
        for suite in SUITES:
            if args.suites and not {suite.name, suite.name.split("/")[0]} & set(args.suites):
                continue
            directory = Path(args.directory or temporary).resolve() / suite.name
            if not directory.exists():
                directory.mkdir(parents=True)
                subprocess.run(suite.build, shell=True, cwd=directory, check=True)
            runs = [cpu_seconds(shlex.split(suite.command), directory) for _ in range(NATIVE_RUNS)]
            if all(done.returncode != 0 for _, done in runs):
                print(f"{suite.name:24} fails without gyre")
                continue
            native = statistics.median(seconds for seconds, _ in runs)
            plain, _ = seed_cost(gyre, ["--late", "0"], 3, suite, directory)
            paused, failed = seed_cost(gyre, [], args.seeds, suite, directory)
            ratios.append(paused / native)
            print(f"{suite.name:24} {native:7.3f}s {plain / native:8.1f}x {paused / native:8.1f}x  {failed}", flush=True)
    if ratios:
        print(f"A seed costs {statistics.median(ratios):.1f} native runs in the median, and {max(ratios):.1f} at worst.")


if __name__ == "__main__":
    main()
