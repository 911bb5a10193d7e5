"""Compares gyre's output with the messages in tests/e2e/golden/messages. `tests/e2e/golden/update` rewrites these files.

An entry is a line `name: text`. Indented lines continue the text. Any whitespace in the text matches any whitespace
in the output, so line wrapping does not matter. Double braces mark the parts that vary:

    {{path}}      a value that the test supplies
    {{#}}         a number
    {{^}} {{$}}   the start and the end of a line
    {{.*}}        any text; any other regular expression works too

golden.h does the same for C++ tests, where only supplied values are supported.
"""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Mapping
from pathlib import Path

CATALOGS = Path(__file__).resolve().parent / "messages"
# Set by tests/e2e/golden/update. While it is set, checks do not fail: they log the output in this directory.
LOG_VARIABLE = "GYRE_GOLDEN_LOG"
PLACEHOLDER = re.compile(r"\{\{((?!\{).+?)\}\}(?!\})")
SHORTHANDS = {"#": r"\d+(?:\.\d+)?", "^": r"^[ \t]*", "$": r"[ \t]*$", ".*": r"(?s:.*?)"}


def read_catalog(path: Path) -> dict[str, str]:
    text = path.read_text(encoding="utf-8", errors="surrogateescape")
    entries = re.findall(r"^([\w-]+): ?(.*(?:\n+  .*)*)", text, re.M)
    return {name: body.replace("\n  ", "\n") for name, body in entries}


def write_catalog(path: Path, entries: Mapping[str, str]) -> None:
    lines = "\n".join(f"{name}: " + text.strip().replace("\n", "\n  ") for name, text in entries.items()).split("\n")
    path.write_text("".join(line.rstrip() + "\n" for line in lines), encoding="utf-8", errors="surrogateescape")


@functools.cache
def all_entries() -> dict[str, str]:
    return {name: text for path in sorted(CATALOGS.glob("*.txt")) for name, text in read_catalog(path).items()}


def matches(entry: str, values: Mapping[str, str], output: str, whole: bool) -> bool:
    """Whether the output is the entry (`whole`), or contains it."""
    pattern = ""
    # Values are filled in first, so that whitespace at their edges merges with the whitespace around them.
    literal = ""
    for index, part in enumerate([*PLACEHOLDER.split(entry.strip()), ""]):
        if index % 2 == 0:
            literal += part
        elif part.isidentifier():
            literal += values[part]
        else:
            pattern += r"\s+".join(map(re.escape, re.split(r"\s+", literal))) + f"(?:{SHORTHANDS.get(part, part)})"
            literal = ""
    if whole:
        return re.fullmatch(rf"\s*{pattern}\s*", output, re.M) is not None
    # "2 seeds" must not match the end of "12 seeds".
    return re.search((r"(?<!\d)" if pattern[0].isdigit() else "") + pattern, output, re.M) is not None


def log(*fields: str) -> bool:
    """During an update, appends one record to the log and returns True."""
    directory = os.environ.get(LOG_VARIABLE)
    if not directory:
        return False
    record = " ".join(field.encode(errors="surrogateescape").hex() for field in fields) + "\n"
    with open(f"{directory}/{os.getuid()}-{os.getpid()}", "ab", buffering=0) as file:
        file.write(record.encode())
    return True


def update_file(path: str, text: str) -> None:
    """Replaces a whole golden file. tests/e2e/golden/update does the writing if it runs, because a test may lack permission."""
    if not log("file", os.path.abspath(path), text):
        Path(path).write_text(text, encoding="utf-8")


class Message:
    """An entry, with values for its placeholders. It equals a string that consists of exactly this message."""

    def __init__(self, name: str, /, **values: object) -> None:
        self.name = name
        self.entry = all_entries()[name]
        self.values = {key: str(value) for key, value in values.items()}

    def __repr__(self) -> str:
        return f"<golden message {self.name}: {self.entry!r} {self.values or ''}>"

    def __hash__(self) -> int:
        return hash(self.name)

    def __eq__(self, output: object) -> bool:
        return isinstance(output, str) and self._check("whole", output)

    def _check(self, mode: str, output: str) -> bool:
        values = (field for pair in self.values.items() for field in pair)
        return log(mode, self.name, output, *values) or matches(self.entry, self.values, output, mode == "whole")

    def assert_in(self, output: str) -> None:
        if not self._check("part", output):
            raise AssertionError(f"{self!r} not found in:\n{output}")

    def assert_not_in(self, output: str) -> None:
        """Some test must also assert the presence of the entry. Otherwise, an update would leave the entry stale."""
        if not os.environ.get(LOG_VARIABLE) and self.is_in(output):
            raise AssertionError(f"{self!r} unexpectedly found in:\n{output}")

    def is_in(self, output: str) -> bool:
        """For conditions. An update learns nothing from this call."""
        return matches(self.entry, self.values, output, False)
