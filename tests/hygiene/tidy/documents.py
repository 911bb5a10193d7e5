"""Rules for Markdown files: links resolve, and the README of a source directory is short."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from urllib.parse import unquote

from source_text import VERBATIM, line_of, markdown_prose, without_code_blocks

MAX_README_WORDS = 150

# [text](target), [label]: target, and the HTML attributes.
LINK = re.compile(r"""\]\(\s*<?([^\s)>]+)>?(?:\s+"[^"]*")?\s*\)
                    | ^\ {0,3}\[[^\]^]+\]:\ +<?([^\s>]+)
                    | <(?:a|img)\b[^>]*\b(?:href|src)="([^"]+)\"""", re.M | re.X)
HEADING = re.compile(r"^ {0,3}#{1,6} +(.*?)(?: +#+)? *$|^(\w.*)\n(?:=+|-+) *$", re.M)


def markdown_files(files: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    return ((path, text) for path, text in files.items() if path.endswith(".md") and not path.startswith(VERBATIM))


def anchor_of(heading: str) -> str:
    """GitHub's rule: take the rendered text in lower case, drop punctuation, and turn each space into a hyphen."""
    parts = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading).split("`")
    parts[::2] = [re.sub(r"<[^>]*>|&\w+;|\b_+|_+\b", "", prose) for prose in parts[::2]]
    return re.sub(r"[^\w -]", "", "".join(parts).lower()).replace(" ", "-")


def anchors_of(markdown: str) -> set[str]:
    text = without_code_blocks(markdown)
    anchors: set[str] = set()
    for heading in HEADING.finditer(text):
        anchor = first = anchor_of(heading.group(1) or heading.group(2) or "")
        repeats = 0
        while anchor in anchors:
            repeats += 1
            anchor = f"{first}-{repeats}"
        anchors.add(anchor)
    return anchors | set(re.findall(r'<\w+\b[^>]*\b(?:id|name)="([^"]+)"', text))


def with_directories(files: Mapping[str, str]) -> set[str]:
    paths = {"."}
    for path in files:
        while path:
            paths.add(path)
            path = posixpath.dirname(path)
    return paths


def check_links(files: Mapping[str, str]) -> Iterator[str]:
    paths = with_directories(files)
    for path, text in markdown_files(files):
        for found in LINK.finditer(markdown_prose(text)):
            link = found.group(1) or found.group(2) or found.group(3)
            if re.match(r"[a-z][a-z+.-]*:|//", link):
                continue
            name, _, anchor = unquote(link).partition("#")
            target = posixpath.normpath(posixpath.join(posixpath.dirname(path), name)).lstrip("/") if name else path
            place = f"{path}:{line_of(text, found.start())}: {link}"
            if target not in paths:
                yield f"{place}: {target} does not exist"
                continue
            # GitHub shows a directory's README below its listing. In other files, an anchor is a line number.
            page = target if target in files else posixpath.normpath(f"{target}/README.md")
            if anchor and page.endswith(".md") and anchor not in anchors_of(files.get(page, "")):
                yield f"{place}: {page} has no heading with this anchor"


def check_readme_length(files: Mapping[str, str]) -> Iterator[str]:
    for path, text in markdown_files(files):
        # tests/README.md has a line for each of its directories.
        if not path.endswith("/README.md") or path.startswith("docs/") or path == "tests/README.md":
            continue
        # Table borders and list markers are not words.
        words = sum(1 for word in text.split() if re.search(r"\w", word))
        if words > MAX_README_WORDS:
            yield f"{path}: {words} words, more than {MAX_README_WORDS}: move the details to docs/"
