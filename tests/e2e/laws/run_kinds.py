"""The kinds of run, and the bugs that can be planted in their programs."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Kind:
    """An option is NAME=VALUE. configuration.py fills in {project}, {program} and {server}."""

    family: str  # nodes, serve, services, compose or run
    options: tuple[str, ...] = ()
    weight: int = 1

    def value_of(self, name: str) -> str:
        return dict(option.split("=", 1) for option in self.options).get(name, "")


WORKLOAD = "workload={project}load"
# The bug is in the first service, which a client reaches only through the second.
SERVICES = ("service=n0={server}", "service=api={project}app/ids proxy n0")
COMPOSE = ("compose={project}compose.yaml", "images={project}images.tar")

KINDS = {
    "nodes": Kind("nodes", ("workload=unique-ids", "node-count=1"), weight=3),
    "serve-workload": Kind("serve", ("serve={server}", WORKLOAD)),
    "serve-checker": Kind("serve", ("serve={server}", WORKLOAD + " built-in")),
    "serve-client": Kind("serve", ("serve={server}", "client={project}app/check n0")),
    "services-workload": Kind("services", (*SERVICES, WORKLOAD), weight=2),
    "services-client": Kind("services", (*SERVICES, "client={project}app/check api")),
    "compose-workload": Kind("compose", (*COMPOSE, WORKLOAD)),
    "compose-client": Kind("compose", (*COMPOSE, "client={project}app/check n0")),
    "compose-inside": Kind("compose", (*COMPOSE, "client=tests=/app/check n0")),
    "run": Kind("run", weight=3),
}


@dataclass(frozen=True)
class Bug:
    symptom: str  # a pattern that a description of the failure matches
    fault: str = ""  # the fault that exposes the bug


CLUSTER_BUGS = {
    "forgets": Bug("twice|duplicate", "kill"),
    "locks": Bug("lock file|status 3|exits after each restart", "restart"),
    "unsynced": Bug("twice|duplicate", "power"),
    "aborts": Bug("SIGABRT|Assertion"),
    "wraps": Bug("twice|duplicate"),
}
THREAD_BUGS = {"races": Bug("update is missing"), "sleeps": Bug("update is missing"), "deadlocks": Bug("[Dd]eadlock")}
BUGS = {**CLUSTER_BUGS, **THREAD_BUGS, "gambles": Bug("too small"), "none": Bug("(?!)")}
