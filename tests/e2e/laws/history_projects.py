"""The projects of histories.py. Each renders its files for any set of events."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

PYTHON = "#!/usr/bin/python3 -BS\n"
# Git detects a rename only if most of the file stays.
FILLER = "".join(f"# Line {number} of a description.\n" for number in range(20))
ECHO = """import json, sys
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if "echo" in request:
        body["echo"] = keep(request["echo"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
SERVER = """import socket
listener = socket.create_server(("", 80))
while True:
    with listener.accept()[0] as connection:
        connection.sendall(keep(connection.recv(100)))
"""
CLIENT = """import socket
with socket.create_connection(("n0", 80)) as connection:
    connection.sendall(b"a long note")
    kept = connection.recv(100).decode()
assert kept, "there is no note"
"""
CHECK = 'assert kept == "a long note", "the note is cut"\n'
SUITE = """import sys, unittest
sys.path.insert(0, ".")
from notes import keep
class Notes(unittest.TestCase):
    def test_short(self):
        self.assertEqual(keep("a"), "a")
"""
LONG_TEST = """    def test_long(self):
        self.assertTrue(keep("a long note") == "a long note", "the note is cut")
"""

State = frozenset[str]


def system(state: State) -> str:
    """The second bug either hides the first, or needs more requests than the saved run has."""
    lines = ["import os", "calls = []", "def keep(note):", "    calls.append(note)"]
    if "hiding bug" in state and "its fix" not in state:
        lines.append("    os._exit(3)")
    if "late bug" in state:
        lines.append("    len(calls) < 4 or os._exit(4)")
    lines.append("    return note[:5]" if "bug" in state else "    return note")
    if "syntax error" in state and "its repair" not in state:
        lines.append("def (")
    return PYTHON + FILLER + "".join(f"# {event}\n" for event in sorted(state) if event.startswith("edit")) + "\n".join(lines) + "\n"


def program(state: State) -> str:
    return "bin/server.py" if "rename" in state else "node.py"


def with_test(state: State, files: dict[str, str], **settings: str) -> dict[str, str]:
    test = "[default]\ntime-limit = 1\n" + "".join(f'{key.replace("_", "-")} = "{value}"\n' for key, value in settings.items())
    return {**files, "gyre.toml": test} if "test" in state else files


def nodes(state: State) -> dict[str, str]:
    return with_test(state, {program(state): system(state) + ECHO}, workload="echo", node_count="1", bin=f"./{program(state)}")


def built(state: State) -> dict[str, str]:
    return with_test(state, {program(state): system(state) + ECHO}, workload="echo", node_count="1", bin="./built",
                     prepare=f"./{program(state)} </dev/null && cp {program(state)} built")


def service(state: State) -> dict[str, str]:
    client = {"check.py": PYTHON + CLIENT + (CHECK if "check" in state else "")} if "test" in state else {}
    return with_test(state, {program(state): system(state) + SERVER, **client}, serve=f"./{program(state)}", client="./check.py")


def suite_file(state: State) -> str:
    return "tests/test_notes.py" if "rename" in state else "test_all.py"


def suite(state: State) -> dict[str, str]:
    tests = {suite_file(state): FILLER + SUITE + (LONG_TEST if "check" in state else "") + "unittest.main()\n"}
    return {"notes.py": system(state), **(tests if "test" in state else {})}


class Project(NamedTuple):
    files: Callable[[State], dict[str, str]]
    failing_command: Callable[[State], str] = lambda _: "gyre test --seed 1 >/dev/null; gyre shrink --jobs 1 >/dev/null"


PROJECTS = {
    "nodes": Project(nodes),
    "built": Project(built),
    "service": Project(service),
    "suite": Project(suite, lambda state: f"gyre run --seed 1 -- /usr/bin/python3 -BS {suite_file(state)}"),
}
