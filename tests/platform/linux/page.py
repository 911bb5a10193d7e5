"""The table of docs/internals/linux-comparison.md, made from the rows."""

from __future__ import annotations

import os
import re

import table

PATH = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "..", "docs", "internals", "linux-comparison.md")
_TABLES = re.compile(r"(?<=<!-- rows -->\n).*?(?=<!-- end of rows -->)", re.S)


def tables() -> str:
    """Names the rows that differ. Limits describes those differences, and the rows' files have the claims."""
    text = "\n| topic | rows | rows that differ on purpose |\n|---|---|---|\n"
    for group, title in table.GROUPS.items():
        rows = {name: row for name, row in table.rows().items() if row.group == group}
        differing = ", ".join(f"`{name}`" for name, row in rows.items() if row.differs)
        text += f"| [{title}](../../tests/platform/linux/{group}.py) | {len(rows)} | {differing or 'none'} |\n"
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
