"""Rejects words that an engineer would not use or search for, in the documentation and in the program's messages.

Only words that are never right are listed. Comments and code in Markdown are not checked.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from source_text import VERBATIM, cpp_literals, is_product_cpp, js_literals, line_of, markdown_prose

# "There is no file" and "is no longer" are English. "X is no number" is not.
IS_NO = (r"(?P<idiom>there (?:\w+ )?)?(?:is|are|was|were) no"
         r"(?! (?:longer|more|less|fewer|better|worse|different|\w+er than)\b)(?![-\w])(?=\s+[\w\0]|\s*\0)")

# (pattern, what to write instead). A space in a pattern also matches a line break.
WORDS = [
    (r"and the like", '"and similar" or "such as"'),
    (r"be(?:fall(?:s|en|ing)?|fell)", '"affect" or "target"'),
    (r"convict(?:s|ed|ing|ions?)?", '"detect", "catch" or "report as invalid"'),
    (r"end(?:s|ed|ing)? with (?:exit )?status", '"exits with status"'),
    (IS_NO, '"is not a"'),
    (r"mend(?:s|ed|ing)?", '"fix"'),
    (r"mishaps?", '"injected fault"'),
    (r"overtaken", '"reordered"'),
    (r"processor time", '"CPU time"'),
    (r"shams?", '"control"'),
    (r"signs? of life", '"keepalive probe"'),
    (r"(?:stand(?:s|ing)?|stood) still", '"is paused"'),
    (r"surroundings", '"environment" or "sandbox"'),
    (r"time-outs?", '"timeout"'),
    (r"under way", '"in flight"'),
    (r"whole paths?", '"absolute path"'),
]
# A word that follows a hyphen or a slash is part of a name, such as --convict-only.
PATTERNS = [(re.compile(r"(?<![\w/-])(?:" + pattern.replace(" ", r"\s+") + r")\b", re.I), instead)
            for pattern, instead in WORDS]
# Most texts have none of the words, and one search without the context is much faster.
ANY_WORD = re.compile("|".join(pattern.replace(" ", r"\s+") for pattern, _ in WORDS))

# Scripts read these strings, or digests cover them. Each is allowed only as an entire string literal.
STABLE_LITERALS = {
    r"gyre: the program ended with status %d\n",  # printed inside a node, by sim/init
    r"gyre: the program ended with status %d, and starts again\n",  # likewise
    "mended",  # the change of a seed in the JSON of `gyre sweep --against`
    "no reply within the time-out",  # the error text of an operation in a history
    "overtaken",  # the name of a cause pattern
    "surroundings",  # the kind of a finding about nondeterminism
    "time-out",  # a packet kind and a drop reason in journals
    "under way",  # a message's "fate" in a story's JSON
    "under way at the end",  # the same field in the JSON of `gyre serve`
}


def only_literals(text: str, spans: Iterable[tuple[int, int]]) -> str:
    """Blanks all but the literals. A NUL ends each literal, unless the next one continues it."""
    pieces = []
    offset = 0
    for start, end in spans:
        if text[start:end] in STABLE_LITERALS:
            continue
        gap = re.sub(r"[^\n]", " ", text[offset:start])
        continues = re.fullmatch(r'"\s*(\+\s*)?"', text[offset:start])
        pieces += [gap if continues else gap.replace(" ", "\0", 1), re.sub(r"\\[nt]", "  ", text[start:end])]
        offset = end
    return "".join(pieces) + "\0"


def text_for_users(path: str, text: str) -> str:
    if path.startswith(VERBATIM):
        return ""
    if path.endswith(".md"):
        # The reference has a heading for each name that scripts read.
        text = re.sub(r"(?m)^#+ (.+)$", lambda found: "" if found[1] in STABLE_LITERALS else found[0], text)
        return markdown_prose(text)
    if is_product_cpp(path):
        return only_literals(text, cpp_literals(text))
    if path.startswith("tools/web/page/") and path.endswith(".js"):
        return only_literals(text, js_literals(text))
    # `gyre new` copies the templates for the user to edit, so their comments count too.
    if path.startswith(("tools/", "workloads/sdk/")) and path.endswith((".html", ".txt")):
        return text
    return ""


def check_words(files: Mapping[str, str]) -> Iterator[str]:
    for path, contents in files.items():
        text = text_for_users(path, contents)
        if not ANY_WORD.search(text.lower()):
            continue
        breaches = [(found.start(), " ".join(found.group(0).split()), instead)
                    for pattern, instead in PATTERNS for found in pattern.finditer(text)
                    if not found.groupdict().get("idiom")]
        for offset, word, instead in sorted(breaches):
            yield f'{path}:{line_of(text, offset)}: "{word}": write {instead}'
