#!/usr/bin/env python3
"""Writes the C++ source that holds text files, named by folder and name. usage: embed.py OUTPUT FILE..."""

import os
import sys


def main():
    output, paths = sys.argv[1], sys.argv[2:]
    with open(output, "w", encoding="utf-8") as source:
        source.write('#include "tools/base/text_files.h"\n\nnamespace gyre {\nnamespace {\n'
                     "constexpr TextFile kFiles[] = {\n")
        for path in paths:
            name = "/".join(os.path.abspath(path).split(os.sep)[-2:])
            with open(path, encoding="utf-8") as file:
                source.write(f'{{"{name}", R"embedded({file.read()})embedded"}},\n')
        source.write("};\n}  // namespace\nabsl::Span<const TextFile> TextFiles() { return kFiles; }\n"
                     "}  // namespace gyre\n")


if __name__ == "__main__":
    main()
