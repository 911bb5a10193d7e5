"""Draws a case from a seed. To add a dimension, list it in DIMENSIONS, and read case["name"] where it has an effect.

Each dimension has its own random numbers, so a new dimension does not change the others.
"""

from __future__ import annotations

import random
import shlex
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from interpreters import INTERPRETERS, Interpreter
from run_kinds import BUGS, CLUSTER_BUGS, KINDS, THREAD_BUGS, Bug, Kind


class Skipped(Exception):
    """The case cannot run on this machine."""


@dataclass
class Case:
    seed: int
    values: dict[str, list[str]]

    def __getitem__(self, dimension: str) -> str:
        return ",".join(self.values[dimension])

    def __str__(self) -> str:
        return " ".join(f"{name}={shlex.quote(self[name])}" for name in self.values)

    @property
    def kind(self) -> Kind:
        return KINDS[self["kind"]]

    @property
    def interpreter(self) -> Interpreter:
        return INTERPRETERS[self["interpreter"]]

    @property
    def bug(self) -> Bug:
        return BUGS[self["bug"]]

    @property
    def faults(self) -> list[str]:
        return sorted({self.bug.fault, self["fault"]} - {"", "none"})

    def is_a(self, *families: str) -> bool:
        return self.kind.family in families


@dataclass(frozen=True)
class Dimension:
    weights: Mapping[str, int]
    allows: Callable[[Case, str], bool] = lambda case, value: True  # can read only earlier dimensions
    count: int = 1


def any_of(*values: str) -> dict[str, int]:
    return dict.fromkeys(values, 1)


def often(plain: str, *others: str) -> dict[str, int]:
    """The plain value gets half of the cases."""
    return {plain: len(others), **any_of(*others)}


def allows_interpreter(case: Case, name: str) -> bool:
    if case.is_a("compose"):
        return name in ("compiled", "sh")  # the image has only busybox
    return name != "python-module" or not case.is_a("nodes")


def allows_bug(case: Case, bug: str) -> bool:
    if bug in THREAD_BUGS:  # they take many seeds
        return case.is_a("run") and case.interpreter.needs == "sh"
    return bug == "none" or (bug in CLUSTER_BUGS) != case.is_a("run")


def allows_start(case: Case, start: str) -> bool:
    if not case.is_a("serve", "services"):
        return start == "plain"
    return start != "plain" or case["interpreter"] != "python-module"


def allows_cwd(case: Case, cwd: str) -> bool:
    needs_root = case["git"] == "none" or case["start"] != "plain" or case["interpreter"] == "python-module"
    return cwd != "subdirectory" or not needs_root


def needs_absolute_script(case: Case) -> bool:
    """In `--bin python3 -- SCRIPT`, the node gets its arguments unchanged, and starts in an empty directory."""
    return case.is_a("nodes") and " " in case.interpreter.command


def allows_config(case: Case, config: str) -> bool:
    return config == "arguments" or not (case.is_a("run") or needs_absolute_script(case))


def allows_paths(case: Case, paths: str) -> bool:
    return case["config"] == "arguments" if paths == "absolute" else not needs_absolute_script(case)


def allows_fault(case: Case, fault: str) -> bool:
    if fault in ("child-process", "standard") and case["interpreter"] == "node":
        return False  # start.js does not survive its child
    return fault == "none" or not case.is_a("run") and fault != ("hang-up" if case.is_a("nodes") else "partition")


def allows_report(case: Case, report: str) -> bool:
    if case["first"] == "one-seed":
        return report == ""
    if report.startswith("--coverage") and "seeds-per-start=2" in case.values["options"]:
        return False  # coverage cannot use snapshots
    return report not in (("--db seeds.db", "--keep 1", "--stop-after 1") if case.is_a("run") else ("--keep-going",))


def allows_step(case: Case, step: str) -> bool:
    if case["bug"] == "none" and step in ("bisect", "fix", "fix-in-clone", "paste-in-clone", "harmless-edit", "against"):
        return False
    return {
        "against": not case.is_a("run"),
        "check": bool(case.kind.value_of("workload")),
        "add-service": case.is_a("services") and case["config"] != "arguments" and case["bug"] != "none",
    }.get(step, True)


CLUSTERS = ("nodes", "serve", "services", "compose")
# Options that must not break any law, with the families that take them.
OPTIONS: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("cpus=4", "cpu=native", "env=GREETING=it's a test", "env=LANG", "prepare=true"), (*CLUSTERS, "run")),
    **dict.fromkeys(("late=50", "max-files=64"), ("run",)),
    **dict.fromkeys(("latency=3", "p-loss=0.02", "thread-schedule=random", "thread-schedule=late", "seeds-per-start=2",
                     "swarm", "vary=latency=0..20", "crash-at=call", "fault-targets=n0", "faults={project}faults.jsonl",
                     "fail-fast", "concurrency=2", "rpc-timeout=3", "date=2031-05-17"), CLUSTERS),
    "node-count=2": ("nodes", "serve"),
    "node=n0={program}": ("nodes",),
    "serve-as=user": ("serve",),
    "supervise=n0": ("services",),
    "setup=n0=touch ready": ("services",),
}

DIMENSIONS = {
    # The system under test: run_kinds.py, interpreters.py, editor.py and programs/.
    "kind": Dimension({name: kind.weight for name, kind in KINDS.items()}),
    "interpreter": Dimension({name: each.weight for name, each in INTERPRETERS.items()}, allows_interpreter),
    "bug": Dimension(any_of(*BUGS), allows_bug),
    "edit": Dimension({"none": 10, **any_of("create", "save", "remove", "break-module", "break-program")},
                      lambda case, edit: edit != "break-module" or bool(case.interpreter.module)),
    "habit": Dimension(often("none", "writes-next-to-program", "writes-in-home", "lists-directory", "logs-its-path"),
                       lambda case, habit: habit == "lists-directory" or case["edit"] not in ("create", "save", "remove")),
    "start": Dimension(often("plain", "in-project", "and-list", "port-variable"), allows_start),
    # The environment: environments.py and checkouts.py.
    "place": Dimension(often("home", "/opt", "/usr/src", "/tmp", "/srv")),
    "name": Dimension(often("app", "my shop", "café-店", "shop (copy)", "job@2")),
    "git": Dimension(often("root", "above", "none")),
    "cwd": Dimension(often("root", "subdirectory", "symlink"), allows_cwd),
    # "also-denied": the program deletes a file of the project, and some commands are repeated without namespaces.
    "namespaces": Dimension({"allowed": 2, "also-denied": 1}, lambda case, value: value == "allowed" or not case.is_a("compose")),
    "output": Dimension(any_of("pipe", "terminal")),
    "shell": Dimension(often("", "export XDG_CACHE_HOME=$HOME/cache; unset HOME", "export LC_ALL=C TZ=Asia/Tokyo",
                             "umask 077", "umask 002", "export CI=true")),
    "later-shell": Dimension(often("", "export TZ=Europe/Paris LANG=C", "umask 027", "export PATH=$PATH:/usr/games")),
    # The description of the test: configuration.py.
    "config": Dimension({"arguments": 2, **any_of("default-test", "named-test", "shared-keys")}, allows_config),
    "paths": Dimension(any_of("relative", "absolute"), allows_paths),
    "store": Dimension(often("store", "build/runs", "../test results")),
    "secret": Dimension(often("none", "typed", "exported")),
    "fault": Dimension(often("none", "kill", "pause", "clock", "lag", "slow", "partition", "reset", "hang-up",
                             "child-process", "standard"), allows_fault),
    "options": Dimension({option: 3 if len(families) == 1 else 1 for option, families in OPTIONS.items()},
                         lambda case, option: case.is_a(*OPTIONS[option]), count=2),
    # The commands: steps.py.
    "first": Dimension({"search": 2, "one-seed": 1}, lambda case, value: value == "search" or not case.is_a("run")),
    "first-seed": Dimension(any_of("1", "2", "5", "8")),
    "jobs": Dimension(often("1", "2", "3")),
    "report": Dimension(any_of("", "--junit junit.xml", "--ci github", "--coverage lcov.info", "--db seeds.db",
                               "--keep 1", "--stop-after 1", "--keep-going"), allows_report),
    "keep": Dimension({"run": 3, "save": 4, "pack": 2, "shrink": 1, "shrink+save": 1, "pack+shrink": 1, "pack+save": 1}),
    "steps": Dimension({**any_of("bisect", "check", "inspect", "watch", "from-outside", "harmless-edit"),
                        "replay-in-clone": 2, "paste-in-clone": 2, "fix": 2, "fix-in-clone": 2, "against": 2,
                        "add-service": 8}, allows_step, count=2),
}


def draw(seed: int, pinned: Mapping[str, list[str]]) -> Case:
    case = Case(seed, {})
    for name, dimension in DIMENSIONS.items():
        # The values with the earliest exponential arrivals are a weighted sample, which a new value rarely changes.
        arrivals = sorted((random.Random(f"{seed} {name} {value}").expovariate(weight), value)
                          for value, weight in dimension.weights.items() if dimension.allows(case, value))
        chosen = [value for value in pinned.get(name, []) if dimension.allows(case, value)]
        case.values[name] = chosen or [value for _, value in arrivals[:dimension.count]]
    return case
