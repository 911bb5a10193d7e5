"""Separates code from comments and string literals, and prose from code in Markdown.

Text is blanked out rather than removed, so an offset into a result is also an offset into the file.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

PRODUCT = ("checkers/", "sim/", "tools/", "workloads/")
# Program output, runs stored by earlier releases, and copies of other projects.
VERBATIM = ("tests/e2e/golden/", "tests/e2e/stored/", "tools/web/vendor/")

# Numbers are tokens because the ' in 1'000 does not start a character literal.
CPP_TOKEN = re.compile(r"""(?P<comment>//[^\n]*|/\*.*?\*/)
                         | R"(?P<tag>\w*)\((?P<raw>.*?)\)(?P=tag)"
                         | "(?P<string>(?:\\.|[^"\\\n])*)"
                         | \b\d[\w']* | '(?:\\.[^'\n]*|[^'\\\n])'""", re.S | re.X)
JS_TOKEN = re.compile(r"""//[^\n]* | /\*.*?\*/
                        | (?<=[(=,:])\ ?/(?:\\.|\[[^\]\n]*\]|[^/\\\n])+/
                        | (?P<quote>["'])(?P<string>(?:\\.|[^\\\n])*?)(?P=quote)
                        | [`{}]""", re.S | re.X)
JS_TEMPLATE_TEXT = re.compile(r"((?:\\.|[^\\])*?)(`|\$\{|\Z)", re.S)
FENCED_CODE = re.compile(r"^[ >]*(`{3,}(?=[^`\n]*$)|~{3,}).*?^[ >]*\1[`~]* *$", re.S | re.M)
INLINE_CODE = re.compile(r"(?<![`\\])(`+)(?!`)(?:(?!\n\n).)+?(?<!`)\1(?!`)", re.S)


def is_product_cpp(path: str) -> bool:
    return path.startswith(PRODUCT) and path.endswith((".cc", ".h"))


def line_of(text: str, offset: int) -> int:
    return text.count("\n", 0, offset) + 1


def blank(found: re.Match[str], filler: str = " ") -> str:
    return re.sub(r"[^\n]", filler, found.group(0))


def cpp_code(text: str) -> str:
    """The text without comments, literals and preprocessor directives."""
    return re.sub(r"^ *#(?:.*\\\n)*.*", blank, CPP_TOKEN.sub(blank, text), flags=re.M)


def cpp_literals(text: str) -> Iterator[tuple[int, int]]:
    """Where the contents of each string literal start and end."""
    for token in CPP_TOKEN.finditer(text):
        for group in ("raw", "string"):
            if token.group(group) is not None:
                yield token.span(group)


def js_literals(text: str) -> Iterator[tuple[int, int]]:
    """Like cpp_literals. A template literal yields the parts between its ${...} expressions."""
    open_braces: list[bool] = []  # True for the brace of a ${
    offset = 0
    while token := JS_TOKEN.search(text, offset):
        offset = token.end()
        if token.group("string") is not None:
            yield token.span("string")
        elif token.group(0) == "{":
            open_braces.append(False)
        elif token.group(0) == "`" or (token.group(0) == "}" and open_braces and open_braces.pop()):
            part = JS_TEMPLATE_TEXT.match(text, offset)
            assert part is not None
            yield part.span(1)
            offset = part.end()
            if part.group(2) == "${":
                open_braces.append(True)


def without_code_blocks(markdown: str) -> str:
    return FENCED_CODE.sub(blank, markdown)


def markdown_prose(markdown: str) -> str:
    """The text without code. Inline code becomes underscores, so the words around it do not become neighbors."""
    return INLINE_CODE.sub(lambda found: blank(found, "_"), without_code_blocks(markdown))
