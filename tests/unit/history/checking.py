"""Runs `gyre check` on files that a test has made. The last argument of the test is the program."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import tempfile
from typing import Any, Iterable, Mapping

GYRE = os.path.abspath(sys.argv.pop())

Record = dict[str, Any]


def gyre_in(files: Mapping[str, str | bytes], *words: str) -> str:
    """Returns all that gyre prints in a folder with these files."""
    with tempfile.TemporaryDirectory() as folder:
        for name, content in files.items():
            path = pathlib.Path(folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content.encode() if isinstance(content, str) else content)
        done = subprocess.run([GYRE, *words], cwd=folder, capture_output=True, encoding="utf-8", check=False)
        return (done.stdout + done.stderr).replace(folder, "FOLDER")


def check(content: str | bytes, *options: str) -> str:
    return gyre_in({"h": content}, "check", *options, "h")


def lines(records: Iterable[Record], indent: int | None = None) -> str:
    return "".join(json.dumps(record, indent=indent) + "\n" for record in records)


def entries(text: str) -> list[Record]:
    """Reads "0 write 1; 0 ok; 1 read; 1 ok 2": process, f or type, and a value, which a completion may leave out."""
    history: list[Record] = []
    invoked: dict[str, Record] = {}
    for entry in text.replace("'", '"').split(";"):
        process, word, *value = entry.split(maxsplit=2)
        if word in ("ok", "fail", "info"):
            history.append(invoked[process] | {"type": word})
        else:
            invoked[process] = {"process": int(process), "type": "invoke", "f": word, "value": None}
            history.append(invoked[process])
        if value:
            history[-1]["value"] = json.loads(value[0])
    return history


def convicted(kind: str, histories: Iterable[list[Record]]) -> list[bool]:
    told = check(lines({"kind": kind, "history": history} for history in histories), "--json")
    return [json.loads(line)["valid"] is False for line in told.splitlines()]
