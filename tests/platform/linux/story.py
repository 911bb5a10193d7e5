"""Whether what was told is what a row says, and how to say that it is not."""

from __future__ import annotations

import re

from row import Row

_TIME = re.compile(r"\b\d+(?:\.\d+)?(?= s\b)")


def same_line(expected: str, told: str, within: float) -> bool:
    """Times ("3 s") may be off by `within` seconds and a tenth."""
    if _TIME.sub("T", expected) != _TIME.sub("T", told):
        return False
    return all(abs(float(a) - float(b)) <= within + float(a) / 10 for a, b in zip(_TIME.findall(expected), _TIME.findall(told)))


def agrees(subject: Row, told: list[str], on_linux: bool) -> bool:
    if subject.finds:
        return (subject.endings if on_linux else subject.often) <= set(told) <= subject.endings | subject.rarely and bool(told)
    return len(told) == len(subject.tells) and all(same_line(*lines, subject.within) for lines in zip(subject.tells, told))


def expectation(subject: Row) -> str:
    if not subject.finds:
        return "; ".join(subject.tells)
    parts = [quoted(subject.endings)]
    parts += [f"in gyre at least {quoted(subject.often)}"] * bool(subject.often)
    parts += [f"perhaps {quoted(subject.rarely)}"] * bool(subject.rarely)
    return "; ".join(parts)


def words(subject: Row, told: list[str]) -> str:
    if not subject.finds:
        return "; ".join(told) or "nothing"
    return ", ".join(f"{told.count(ending)} times '{ending}'" for ending in sorted(set(told))) or "nothing"


def quoted(endings: frozenset[str]) -> str:
    return ", ".join(f"'{ending}'" for ending in sorted(endings))
