"""Rewrites an entry of tests/e2e/golden/messages so that it matches the output that the tests logged."""

from __future__ import annotations

import difflib
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from golden import PLACEHOLDER, matches

ANY = "{{.*}}"
# A placeholder counts as one token.
TOKEN = re.compile(PLACEHOLDER.pattern + r"|\w+(?:\.\d+\w*)*|\s+|.")
# Temporary paths, stored runs, digests and addresses differ from run to run.
VOLATILE = re.compile(r"(?:/tmp|/home|/proc)/[^\s:;,'\")]*[\w/]|[\w./-]*\d{8}T\d{6}-[\w-]+|\b0x[0-9a-f]+|\b[0-9a-f]{12,}\b")
FILLER_WORDS = frozenset("a an and are as at be by for has in is it its of on or so that the this to was with".split())
# A line that is at least this long together with the next word may have been wrapped.
WRAP_COLUMN = 76
MAX_CLAUSES = 40


class Observation(NamedTuple):
    """One check of an entry. `mode` is "whole" or "part", with the prefix "c++ " if only values are supported."""

    mode: str
    output: str
    values: Mapping[str, str]

    def accepts(self, entry: str) -> bool:
        names = [part for part in PLACEHOLDER.findall(entry) if part.isidentifier()]
        return (bool(entry.strip()) and all(name in self.values for name in names)
                and matches(entry, self.values, self.output, self.mode.endswith("whole")))


def tokens(text: str) -> list[str]:
    return [match.group() for match in TOKEN.finditer(text)]


def features(text: str) -> Counter[str]:
    """The weighted words of a text. Options, values and numbers weigh most, because they survive a rewording."""
    text = PLACEHOLDER.sub(lambda match: f" ${match[1]} " if match[1].isidentifier() else " ", text)
    weights: Counter[str] = Counter()
    for word in re.findall(r"--[\w-]+|\$?\w+", text.lower()):
        if word.isalpha():
            weights[re.sub(r"(ing|ed|es|e|s)$", "", word)[:6] or word] += 1 if word in FILLER_WORDS else 4
        else:
            weights[word] += 6
    return weights


def similarity(old: Counter[str], new: Counter[str]) -> float:
    """From 0 to 1. Missing words cost more than added words, because rewritten messages tend to be longer."""
    return 4 * sum((old & new).values()) / max(1, 3 * sum(old.values()) + sum(new.values()))


def clause_ends(text: str) -> dict[int, bool]:
    """The offsets at which a clause ends, and whether its sentence or line ends there too."""
    ends = {0: True, len(text): True}
    for match in re.finditer(r"[.?!:;,](?=\s)|\S(?=  |</)|\">", text):
        ends[match.end()] = match.group() in ".?!"
    for match in re.finditer(r"^(.*)\n(?=( *\S*))", text, re.M):
        is_wrapped = 50 <= len(match[1]) <= 80 and match[2].strip() and len(match[1] + match[2].strip()) >= WRAP_COLUMN
        if not is_wrapped:
            ends[match.end(1)] = True
    return dict(sorted(ends.items()))


def closest_span(old: str, text: str) -> tuple[int, int]:
    """The consecutive clauses of the text that are most like `old`."""
    wanted = features(old)
    ends = clause_ends(text)
    offsets = list(ends)
    clauses = [features(text[begin:end]) for begin, end in zip(offsets, offsets[1:])]
    # A whole sentence is replaced by whole sentences, even if their last words are all new.
    bonus = 1.3 if old.rstrip().endswith((".", "?", "{{$}}")) else 1.02
    best, span = -1.0, (0, len(text))
    for first, clause in enumerate(clauses):
        if not clause or (best >= 0 and not ends[offsets[first]] and not clause & wanted):
            continue
        seen: Counter[str] = Counter()
        for last in range(first, min(first + MAX_CLAUSES, len(clauses))):
            seen.update(clauses[last])
            begin, end = offsets[first], offsets[last + 1]
            score = similarity(wanted, seen) * (1.05 if ends[begin] else 1) * (bonus if ends[end] else 1)
            if score > best:
                best, span = score, (begin, end)
            if sum(seen.values()) > 4 * sum(wanted.values()) + 60:
                break
    return span


def closest_excerpt(entry: str, text: str) -> str:
    """Looks for each part between wildcards separately, so that the text between the parts stays unpinned."""
    parts = [part for part in entry.split(ANY) if features(part)] or [entry]
    spans: list[tuple[int, int]] = []
    for part in parts:
        start = spans[-1][0] if spans else 0
        begin, end = (start + offset for offset in closest_span(part, text[start:]))
        if spans and not text[spans[-1][1]:begin].strip():
            spans[-1] = (spans[-1][0], max(end, spans[-1][1]))
        else:
            spans.append((begin, end))
    excerpt = ANY.join(text[begin:end].strip() for begin, end in spans)
    before, after = text[:spans[0][0]], text[spans[-1][1]:]
    if entry.startswith("{{^}}") and (not before or re.match(r"[ \t]*\n", text[len(before):])):
        excerpt = "{{^}}" + excerpt
    if entry.endswith("{{$}}") and re.match(r"[ \t]*(\n|\Z)", after):
        excerpt += "{{$}}"
    return excerpt


def with_placeholders(text: str, values: Mapping[str, str]) -> str:
    names = {" ".join(value.split()): name for name, value in values.items() if value.strip()}
    if not names:
        return text
    choices = [(r"(?<![\w.])" if value[0].isalnum() else "") + r"\s+".join(map(re.escape, value.split()))
               + (r"(?!\w|\.\d)" if value[-1].isalnum() else "") for value in sorted(names, key=len, reverse=True)]
    return re.sub("|".join(choices), lambda match: "{{" + names[" ".join(match.group().split())] + "}}", text)


def masked(text: str, entry: str) -> str:
    """Replaces the numbers that the old entry did not pin with placeholders, and restores its choices such as (a|b)."""
    old, new = [token for token in tokens(entry) if token.strip()], tokens(text)
    words = ["", *(token for token in new if token.strip()), ""]
    neighbors = iter(zip(words, words[2:]))
    pairs = set(zip(["", *old], [*old, ""]))
    has_varying_numbers = bool(re.search(r"\{\{(#|\\d|\\S|\[)", entry))
    choices: list[str] = [part for part in PLACEHOLDER.findall(entry) if re.fullmatch(r"\((\?:)?\w+(\|\w+)+\)", part)]

    def mask(token: str) -> str:
        if not token.strip():
            return token
        before, after = next(neighbors)
        # If some numbers vary, one of them may equal a pinned number by accident. Then the next word must match too.
        is_pinned = (token, after) in pairs and ((before, token) in pairs or after.isalpha())
        if token.startswith("{{") or is_pinned or (token in old and not has_varying_numbers):
            return token
        choice = next((choice for choice in choices if re.fullmatch(choice, token)), None)
        return "{{" + choice + "}}" if choice else re.sub(r"\d+(\.\d+)?", "{{#}}", token)

    return "".join(map(mask, new))


def propose(entry: str, seen: Observation) -> str:
    text = with_placeholders(seen.output, seen.values)
    is_whole = seen.mode.endswith("whole")
    has_wildcards = any(not part.isidentifier() for part in PLACEHOLDER.findall(entry))
    may_vary = not seen.mode.startswith("c++") and (has_wildcards or not is_whole)
    if may_vary:
        text = VOLATILE.sub(lambda match: match.group() if match.group() in entry else r"{{\S+}}", text)
    text = text.strip() if is_whole else closest_excerpt(entry, text)
    if may_vary:
        return masked(text, entry)
    if is_whole:
        return text
    # C++ has no wildcards, so the excerpt must not include a temporary path.
    parts: list[str] = VOLATILE.split(text)
    return max(parts, key=lambda part: similarity(features(entry), features(part))).strip()


def common_part(first: str, second: str, is_whole: bool) -> str:
    """The text that two proposals share, with wildcards where they differ."""
    a, b = (tokens(" ".join(text.split())) for text in (first, second))
    blocks = difflib.SequenceMatcher(None, a, b, autojunk=False).get_matching_blocks()
    shared = ["".join(a[block.a:block.a + block.size]).strip() for block in blocks]
    text = ANY.join(part for part in shared if features(part))
    if is_whole and text:
        text = ("" if first.startswith(text.split(ANY)[0]) and a[0] == b[0] else ANY) + text
        text += "" if a[-1] == b[-1] and text.endswith(a[-1]) else ANY
    return text


def rewrite(entry: str, observations: Sequence[Observation]) -> str | None:
    """The entry that fits all observations, or None if there is none."""
    if all(seen.accepts(entry) for seen in observations):
        return entry
    wanted = features(entry)
    proposals = sorted(dict.fromkeys(propose(entry, seen) for seen in observations),
                       key=lambda text: -similarity(wanted, features(text)))
    candidates = list(proposals)
    if len(proposals) > 1:
        shared = proposals[0]
        for seen in observations:
            if not seen.accepts(shared):
                shared = common_part(shared, propose(entry, seen), seen.mode == "whole")
        candidates += shared.split(ANY) if observations[0].mode.startswith("c++") else [shared]
    fitting = [text for text in candidates if features(text) and all(seen.accepts(text) for seen in observations)]
    return max(fitting, key=lambda text: similarity(wanted, features(text))) if fitting else None
