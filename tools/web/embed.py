#!/usr/bin/env python3
"""Writes the C++ source that holds the files of the page. usage: embed.py OUTPUT FILE..."""

import os
import sys

from bundle import report, script_of

TYPES = {
    ".css": "text/css; charset=utf-8",
    ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".svg": "image/svg+xml",
    ".txt": "text/plain; charset=utf-8",
}
PIECE = 8000  # bytes of a literal: compilers limit their length


def literal(data):
    """The bytes as C++ string literals, one after the other."""
    pieces = []
    for start in range(0, max(len(data), 1), PIECE):
        text = "".join(chr(b) if 32 <= b < 127 and chr(b) not in '"\\?' else f"\\{b:03o}" for b in data[start:start + PIECE])
        pieces.append(f'"{text}"')
    return "\n    ".join(pieces)


def main():
    output, paths = sys.argv[1], sys.argv[2:]
    files = {}
    for path in paths:
        with open(path, "rb") as file:
            files[os.path.basename(path)] = file.read()
    modules = {name: data.decode() for name, data in files.items()}
    files = {name: data for name, data in files.items() if not name.endswith(".js") or name.startswith("uPlot")}
    files |= {"page.js": script_of("main.js", modules).encode(), "report.html": report(modules).encode()}
    rows = []
    for name, data in sorted(files.items()):
        rows.append(f'    {{"{name}", "{TYPES[os.path.splitext(name)[1]]}",\n    std::string_view({literal(data)}, {len(data)})}},\n')
    with open(output, "w", encoding="ascii") as file:
        file.write('#include "tools/web/page_files.h"\n#pragma GCC diagnostic ignored "-Woverlength-strings"\n\n'
                   'namespace gyre {\nnamespace {\nconstexpr PageFile kFiles[] = {\n')
        file.writelines(rows)
        file.write("};\n}  // namespace\nabsl::Span<const PageFile> PageFiles() { return kFiles; }\n}  // namespace gyre\n")


if __name__ == "__main__":
    main()
