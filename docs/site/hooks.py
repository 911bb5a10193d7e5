"""MkDocs hooks that build the site from pages that were written for GitHub."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import Any

DOCS = Path(__file__).resolve().parents[1]
LINK = re.compile(r"(?<=\]\()[^\s):#]+(?=[)#])")
PUBLISHED = (".md", ".png", ".svg")


def target_of(link: str, page: Path) -> Path:
    return Path(os.path.normpath(page.parent / link))


def pages_below(index: Path, text: str) -> list[str]:
    """The pages that a part of an index links to, in order. The index of a section also brings its own pages."""
    pages = []
    for link in LINK.findall(text):
        page = target_of(link, index)
        if page.suffix == ".md" and index.parent in page.parents:
            pages.append(str(page.relative_to(DOCS)))
            if page.name == "README.md" and page.parent.parent == DOCS:
                pages += pages_below(page, page.read_text(encoding="utf-8"))
    return list(dict.fromkeys(pages))


def github_anchor(heading: str, separator: str) -> str:
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def on_config(config: Any) -> None:
    """The navigation follows the sections of docs/README.md."""
    index = DOCS / "README.md"
    sections = (part.split("\n", 1) for part in index.read_text(encoding="utf-8").split("\n## ")[1:])
    config["nav"] = [index.name, *({title: pages_below(index, text)} for title, text in sections)]
    config["mdx_configs"]["toc"]["slugify"] = github_anchor


def on_files(files: Any, **_: Any) -> None:
    for file in list(files):
        if Path(file.abs_src_path) == DOCS / file.src_path and not file.src_path.endswith(PUBLISHED):
            files.remove(file)


def on_page_markdown(markdown: str, page: Any, config: Any, **_: Any) -> str:
    """Points links to programs, and to files outside the manual, at the repository. MkDocs reports a missing file."""
    source_url = config["extra"]["source_url"] or DOCS.parent.as_uri()

    def address(link: re.Match[str]) -> str:
        target = target_of(link[0], DOCS / page.file.src_path)
        if not target.exists() or (DOCS in target.parents and target.suffix in PUBLISHED):
            return link[0]
        return f"{source_url}/{target.resolve().relative_to(DOCS.parent)}"

    page.title = markdown.split("\n", 1)[0].lstrip("# ").replace("`", "")
    return LINK.sub(address, markdown)


def on_page_content(html: str, **_: Any) -> str:
    """In a table, GitHub removes the backslash before a pipe even within code."""
    return re.sub(r"<td>.*</td>", lambda cell: cell[0].replace("\\|", "|"), html)
