"""Rules for the C++ definitions of the product: unique type names, short functions, and who may read journals.

The scanner only matches braces and looks at the text before each one. That is enough for code in Google style.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import NamedTuple

from source_text import cpp_code, is_product_cpp, line_of

MAX_FUNCTION_LINES = 70
LONG_FUNCTION_COMMENT = f"Longer than {MAX_FUNCTION_LINES} lines:"
JOURNAL_READERS = ("sim/history/", "tools/trace/")
ARCHITECTURES = ("sim/host/arch/arm64/", "sim/host/arch/x86_64/")

PREFIX = r"(?:template\s*<.*?>\s*)?"
ATTRIBUTES = r"(?:\[\[.*?\]\]\s*|(?:alignas|__attribute__)\s*\(.*?\)+\s*)*"
NAMESPACE = re.compile(r"(?:inline\s+)?namespace\b\s*([\w:]*)|extern")
TYPE = re.compile(PREFIX + r"(?:enum\s+class|enum\s+struct|enum|class|struct|union)\b\s*" + ATTRIBUTES +
                  r"(?P<name>[\w:]*\w)?\s*(?P<arguments><.*>)?\s*(?:final\s*)?(?::[^:].*)?", re.S)
ALIAS = re.compile(PREFIX + r"using\s+(\w+)\s*=", re.S)
ACCESS_LABELS = re.compile(r"\s*(?:(?:public|protected|private):\s*)*")


class Definition(NamedTuple):
    is_function: bool  # otherwise a type that is directly in a namespace
    name: str  # a type's name includes its namespace
    first_line: int
    last_line: int


def after_closing(code: str, offset: int) -> int:
    """The offset after the bracket that closes the one at `offset`."""
    depth = 0
    for bracket in re.compile(r"[{}]" if code[offset] == "{" else r"[()]").finditer(code, offset):
        depth += 1 if bracket.group(0) in "{(" else -1
        if depth == 0:
            return bracket.end()
    return len(code)


def function_name(head: str) -> str | None:
    """The name of the function whose body follows `head`. None if the brace starts an initializer."""
    found = re.match(PREFIX + r"[^=(]*?([\w:~]*operator\b[^(]*|[\w:~]+)\s*\(", head, re.S)
    is_member_initializer = re.search(r"\)\s*(?:noexcept\s*)?:[^:]", head) and head[-1] not in ")}"
    return found.group(1) if found and not is_member_initializer else None


def scan(code: str, start: int, end: int, namespace: str | None) -> Iterator[Definition]:
    """The definitions in code[start:end], which is the body of `namespace`, or of a class if that is None."""
    offset = start
    while mark := re.compile(r"[({;]").search(code, offset, end):
        offset = mark.end() if mark.group(0) == ";" else after_closing(code, mark.start())
        if mark.group(0) == "(":
            continue
        labels = ACCESS_LABELS.match(code, start)
        assert labels is not None
        head = code[labels.end():mark.start()].rstrip()
        lines = line_of(code, labels.end()), line_of(code, offset)
        if mark.group(0) == ";":
            if namespace is not None and (alias := ALIAS.match(head)):
                yield Definition(False, namespace + alias.group(1), *lines)
        elif inner := NAMESPACE.fullmatch(head):
            # An anonymous namespace adds nothing to the name, because a unity build merges those of all files.
            yield from scan(code, mark.end(), offset - 1, (namespace or "") + (f"{inner[1]}::" if inner[1] else ""))
        elif declared := TYPE.fullmatch(head):
            if namespace is not None and declared["name"] and not declared["arguments"]:
                yield Definition(False, namespace + declared["name"], *lines)
            yield from scan(code, mark.end(), offset - 1, None)
        elif name := function_name(head):
            yield Definition(True, name, *lines)
        else:
            continue
        start = offset


@lru_cache(maxsize=None)
def definitions_in(text: str) -> list[Definition]:
    return list(scan(cpp_code(text), 0, len(text), ""))


def product_definitions(files: Mapping[str, str]) -> Iterator[tuple[str, Definition]]:
    for path in filter(is_product_cpp, files):
        for definition in definitions_in(files[path]):
            yield path, definition


def are_built_together(one: str, other: str) -> bool:
    return not all(one.startswith(directory) or other.startswith(directory) for directory in ARCHITECTURES)


def check_type_names(files: Mapping[str, str]) -> Iterator[str]:
    places: dict[str, list[tuple[str, int]]] = {}
    for path, definition in product_definitions(files):
        if definition.is_function:
            continue
        earlier = places.setdefault(definition.name, [])
        others = [f"{other}:{line}" for other, line in earlier if are_built_together(path, other)]
        if others:
            yield f"{path}:{definition.first_line}: {definition.name} is also defined at {others[0]}: rename one"
        earlier.append((path, definition.first_line))


def comment_above(text: str, line: int) -> str:
    before = reversed(text.split("\n")[:line - 1])
    comment = ""
    while (previous := next(before, "").strip()).startswith("//"):
        comment = previous[2:] + comment
    return comment


def check_function_length(files: Mapping[str, str]) -> Iterator[str]:
    for path, definition in product_definitions(files):
        length = definition.last_line - definition.first_line + 1
        if not definition.is_function or length <= MAX_FUNCTION_LINES:
            continue
        if not re.search(LONG_FUNCTION_COMMENT + r" *\w", comment_above(files[path], definition.first_line)):
            yield (f"{path}:{definition.first_line}: {definition.name} has {length} lines: split it, "
                   f'or give the reason in a comment above it ("{LONG_FUNCTION_COMMENT} ...")')


def check_journal_readers(files: Mapping[str, str]) -> Iterator[str]:
    for path, text in files.items():
        if not is_product_cpp(path) or path.startswith(JOURNAL_READERS) or "JournalReader" not in text:
            continue
        for found in re.finditer(r"\bJournalReader\b", cpp_code(text)):
            yield f"{path}:{line_of(text, found.start())}: JournalReader: read the run through tools/trace instead"
