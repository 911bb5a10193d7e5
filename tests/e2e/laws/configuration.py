"""Describes the test of a case to gyre, as arguments or as gyre.toml."""

from __future__ import annotations

import json
import shlex
from collections.abc import Sequence
from pathlib import Path

from cases import Case

SECRET = "invented-quince-5521"
SECRET_OPTIONS = {"none": "", "typed": f"--env SHOP_TOKEN={SECRET}", "exported": "--env SHOP_TOKEN"}
# For each value of the dimension `start`: the server's command, and the options that it needs.
STARTS: dict[str, tuple[str, list[str]]] = {
    "plain": ("{program} server 8000", []),
    "in-project": ("{program} server 8000", ["files=."]),
    "and-list": ("cat app/notes.md && {program} server 8000", ["files=."]),
    "port-variable": ("{program} server $PORT", ["files=.", "env=PORT=8000"]),
}
COMMAND_OPTIONS = ("workload", "serve", "service", "client", "node")
LIST_OPTIONS = ("env", "service", "files")


def templates_of(case: Case) -> list[str]:
    if case.is_a("run"):
        # The default date follows the real clock, so two commands could get different runs.
        return ["date=2031-01-01", *case.values["options"]]
    faults = [f"nemesis={','.join(case.faults)}", "nemesis-interval=0.6"] if case.faults else ["nemesis=none"]
    return [*case.kind.options, *STARTS[case["start"]][1], "time-limit=2", "rate=5", *faults, *case.values["options"]]


def options_of(case: Case, project: str, more: Sequence[str] = ()) -> dict[str, list[str]]:
    """The values of each option. `project` is the prefix of paths in the project."""
    program = case.interpreter.command.format(project=shlex.quote(project))
    server = STARTS[case["start"]][0].format(program=program)
    options: dict[str, list[str]] = {}
    for template in (*more, *templates_of(case)):
        name, _, value = template.partition("=")
        prefix = shlex.quote(project) if name in COMMAND_OPTIONS else project
        earlier = options.get(name, []) if name in LIST_OPTIONS else []
        options[name] = [*earlier, value.format(project=prefix, program=program, server=server)]
    words = shlex.split(program)
    if case.is_a("nodes"):
        options.update(bin=words[:1], args=words[1:])
    if case.is_a("run"):
        options.update(args=words)
    return options


def project_prefix(case: Case, cwd: Path) -> str:
    if case["paths"] == "absolute":
        return f"{cwd.parent if case['cwd'] == 'subdirectory' else cwd}/"
    return "../" if case["cwd"] == "subdirectory" else "./"


def arguments(case: Case, cwd: Path) -> str:
    """The end of a command line of `gyre test`, `gyre sweep` or `gyre run`."""
    words = SECRET_OPTIONS[case["secret"]].split()
    if case["config"] != "arguments":
        return shlex.join([*words, test_name(case)])
    options = options_of(case, project_prefix(case, cwd))
    trailing = options.pop("args", [])
    for name, values in options.items():
        for value in values:
            words += [f"--{name}", value] if value else [f"--{name}"]
    return shlex.join([*words, "--", *trailing] if trailing else words)


def test_name(case: Case) -> str:
    return "default" if case["config"] == "default-test" else "nightly"


def write_toml(case: Case, cwd: Path, more: Sequence[str] = ()) -> None:
    lines = []
    for name, values in options_of(case, project_prefix(case, cwd), more).items():
        if name == "service":
            services = (value.split("=", 1) for value in values)
            lines += [f"service.{service} = {json.dumps(command)}" for service, command in services]
        elif values:
            lines.append(f"{name} = {json.dumps(values if name in LIST_OPTIONS else values[0] or True)}")
    lines.insert(len(lines) if case["config"] == "shared-keys" else 0, f"[{test_name(case)}]")
    (cwd / "gyre.toml").write_text("\n".join(lines) + "\n")
