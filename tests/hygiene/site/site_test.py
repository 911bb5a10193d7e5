#!/usr/bin/env python3
"""Builds the manual's site, and checks the HTML. tests/hygiene/tidy checks the same links as GitHub reads them."""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest
from urllib.parse import unquote, urljoin, urlsplit

DOCS = pathlib.Path(__file__).resolve().parents[3] / "docs"


def links_in(text):
    return {html.unescape(link) for link in re.findall(r'<\w[^<>]* (?:href|src)="([^"]*)"', text)}


def broken_links(pages, files):
    for page, text in pages.items():
        for link in links_in(text):
            url = urlsplit(urljoin(page, link))
            path = re.sub(r"/$", "/index.html", unquote(url.path))
            has_anchor = not url.fragment or f'id="{unquote(url.fragment)}"' in pages.get(path, "")
            if not url.scheme and not (path in files and has_anchor):
                yield f"{page}: {link}"


@unittest.skipUnless(shutil.which("mkdocs"), "mkdocs is not installed")
class Site(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        with tempfile.TemporaryDirectory() as site:
            # With --quiet, MkDocs would not count its warnings.
            subprocess.run(["mkdocs", "build", "--config-file", DOCS / "site/mkdocs.yml", "--site-dir", site],
                           env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1"}, check=True)
            cls.files = {f"/{path.relative_to(site)}": path for path in pathlib.Path(site).rglob("*")}
            cls.pages = {name: path.read_text(encoding="utf-8") for name, path in cls.files.items() if path.name == "index.html"}
            cls.index = json.loads(cls.files["/search/search_index.json"].read_bytes())["docs"]

    def test_links_and_anchors_resolve(self):
        self.assertEqual(list(broken_links(self.pages, self.files)), [])

    def test_planted_links_are_reported(self):
        pages = {"/index.html": '<a id="a" href="#a"> <a href="#b"> <img src="c.svg">'}
        self.assertCountEqual(broken_links(pages, pages), ["/index.html: #b", "/index.html: c.svg"])

    def test_each_page_is_in_the_navigation_and_the_search(self):
        pages = {name[1:].removesuffix("index.html") for name in self.pages} - {""}
        menu = re.search(r"md-nav--primary.*?<article", self.pages["/index.html"], re.S)[0]
        self.assertEqual(pages - links_in(menu), set(), "link to these pages in docs/README.md")
        self.assertEqual(pages - {entry["location"] for entry in self.index}, set())

    def test_no_block_is_rendered_as_prose(self):
        """Unlike GitHub, MkDocs needs a blank line before a list or a table, and has no fenced code within a list."""
        leftovers = [f"{name}: {line}" for name, text in self.pages.items()
                     for line in re.findall(r"^ *(?:- |1\. |\|---).*|.*```.*|<code>\w+\n  .*",
                                            re.sub(r"(?s)^.*?<article|<pre.*?</pre>|</article>.*", "", text), re.M)]
        self.assertEqual(leftovers, [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
