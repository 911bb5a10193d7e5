"""Runs a test program natively and under gyre, and finds the tests that pass only natively."""
import json
import os
import signal
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable, Dict, List, Sequence

from suites import FAIL, PASS, STARTED, Program, Results

TIMEOUT_SECONDS = 600
# The name of the difference for a program whose run is nondeterministic.
LEAKY = "(leaky)"
# Like gyre, the native run has its own process ids and only a loopback interface. Some tests name outside addresses.
NATIVE = ["unshare", "--map-current-user", "--keep-caps", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
          "sh", "-c", 'ip link set lo up && setpriv --inh-caps=-all --ambient-caps=-all "$@"; exit', "sh"]


@dataclass
class Comparison:
    program: Program
    passing_natively: List[str]
    differences: Dict[str, str] = field(default_factory=dict)  # what each test did under gyre


def capture(command: Sequence[str], program: Program, log: Path) -> str:
    """Returns stdout and stderr together, and appends them to the log."""
    with tempfile.TemporaryDirectory() as scratch:
        environment = {"PATH": os.environ["PATH"], "HOME": scratch, "LANG": "C.UTF-8"}
        environment.update((name, value) for name, value in os.environ.items() if name.startswith("GYRE_PROBES"))
        child = subprocess.Popen(command, cwd=program.directory or scratch, env=environment, stdin=subprocess.DEVNULL,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True)
        try:
            output = child.communicate(timeout=TIMEOUT_SECONDS)[0]
        except subprocess.TimeoutExpired:
            # gyre prints the output of its last step when it is interrupted.
            os.killpg(child.pid, signal.SIGKILL if command[0] == NATIVE[0] else signal.SIGINT)
            output = child.communicate()[0]
    with log.open("ab") as file:
        file.write(output)
    return output.decode(errors="replace")


def run_all(tests: Sequence[str], run: Callable[[Sequence[str]], Results]) -> Results:
    """A test that hangs or crashes ends its program, so this restarts the program for the remaining tests."""
    results: Results = {}
    remaining = list(tests)
    while remaining:
        batch = run(remaining)
        seen = [test for test in remaining if test in batch]
        if not seen:
            break
        unfinished = [test for test in seen if batch[test] == STARTED]
        results.update((test, batch[test]) for test in seen)
        for test in unfinished:
            # Go runs tests in parallel, so only a run of its own shows which test is at fault.
            alone = run([test]).get(test, STARTED) if len(unfinished) > 1 else STARTED
            results[test] = FAIL if alone == STARTED else alone
        remaining = [test for test in remaining if test not in batch]
    return results


def log_of(program: Program, logs: Path, side: str) -> Path:
    log = logs / f"{program.suite}-{program.name.replace('/', '-')}.{side}.log"
    log.write_bytes(b"")
    return log


def run_natively(program: Program, logs: Path) -> List[str]:
    """Returns the tests that pass."""
    log = log_of(program, logs, "native")
    results = run_all(program.list_tests(),
                      lambda tests: program.parse(capture(NATIVE + program.command(tests), program, log)))
    return [test for test, result in results.items() if result == PASS]


def run_under_gyre(program: Program, tests: List[str], gyre: str, logs: Path, seed: int = 0) -> Comparison:
    """With a seed, the run has that seed's pauses and machine."""
    comparison = Comparison(program, tests)
    log = log_of(program, logs, f"seed-{seed}" if seed else "gyre")

    def run(some: Sequence[str]) -> Results:
        with tempfile.TemporaryDirectory() as store:
            options = ["--seed", str(seed)] if seed else ["--seed", "1", "--late", "0"]
            options += ["--json", "--time-limit", "3600", "--store", store]
            output = capture([gyre, "run", *options, "--", *program.command(some)], program, log)
        last_line = output.rstrip().rsplit("\n", 1)[-1]
        if last_line.startswith("{") and json.loads(last_line).get("grade") == "leaky":
            comparison.differences[LEAKY] = "leaky"
        return program.parse(output)

    results = run_all(tests, run)
    comparison.differences.update((test, results.get(test, "not run")) for test in tests if results.get(test) != PASS)
    return comparison
