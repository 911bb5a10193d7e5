"""The tables of docs/internals/linux-comparison.md, made from the rows."""

from __future__ import annotations

import os
import re

import table

PATH = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "docs", "internals", "linux-comparison.md")
_TABLES = re.compile(r"(?<=<!-- rows -->\n).*?(?=<!-- end of rows -->)", re.S)


def tables() -> str:
    text = ""
    for group, title in table.GROUPS.items():
        text += f"\n### {title}\n\n| on Linux | in gyre |\n|---|---|\n"
        for row in table.rows().values():
            if row.group == group:
                text += f"| {row.title} | {row.differs or 'the same'} |\n"
    return text + "\n"


def read() -> str:
    with open(PATH, encoding="utf8") as file:
        return file.read()


def is_current() -> bool:
    found = _TABLES.search(read())
    return found is not None and found[0] == tables()


def write() -> None:
    text = _TABLES.sub(lambda _: tables(), read())
    with open(PATH, "w", encoding="utf8") as file:
        file.write(text)
