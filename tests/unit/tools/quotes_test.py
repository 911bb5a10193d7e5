#!/usr/bin/env python3
"""Each message that docs/troubleshooting.md quotes, as a line > `fragment`, is in a string literal of gyre's source.

usage: quotes_test.py SOURCE
"""

import pathlib
import re
import sys
import unittest

SOURCE = pathlib.Path(sys.argv.pop())

LITERAL = r'"((?:[^"\\\n]|\\.)*)"'
# Comments and character literals are matched first, because they may contain quotation marks.
TOKEN = re.compile(rf"//[^\n]*|'(?:[^'\\\n]|\\.)'|(?P<strings>(?:{LITERAL}[\s\\]*)+)")


def strings_in(code):
    """Returns the string literals of C++ code, with adjacent literals joined."""
    runs = (token["strings"] for token in TOKEN.finditer(code) if token["strings"])
    return [re.sub(r'\\(["\\])', r"\1", "".join(re.findall(LITERAL, run))) for run in runs]


class Quotes(unittest.TestCase):
    def test_adjacent_literals_are_joined_and_comments_are_skipped(self):
        code = r'''Print('"', "one \"two\" "
                              "three", "four");  // "five"'''
        self.assertEqual(strings_in(code), ['one "two" three', "four"])

    def test_each_quoted_message_is_in_the_source(self):
        page = (SOURCE / "docs/troubleshooting.md").read_text(encoding="utf-8")
        quotes = re.findall(r"^> `(.+)`$", page, re.M)
        self.assertGreater(len(quotes), 0)
        self.assertEqual(len(quotes), len(re.findall(r"^>", page, re.M)), "a quotation is not of the form > `fragment`")
        paths = [path for directory in ("checkers", "sim", "tools", "workloads")
                 for pattern in ("*.cc", "*.h") for path in (SOURCE / directory).rglob(pattern)]
        strings = "\n".join(text for path in paths for text in strings_in(path.read_text(encoding="utf-8")))
        outdated = [quote for quote in quotes if quote not in strings]
        self.assertFalse(outdated, "gyre no longer prints these; update docs/troubleshooting.md")


if __name__ == "__main__":
    unittest.main(verbosity=2)
