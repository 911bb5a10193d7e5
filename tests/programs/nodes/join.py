#!/usr/bin/env python3
"""Joins C++ programs in one file, each in a namespace of its own, so that the headers that all use are compiled once.

usage: join.py OUTPUT PROGRAM.cc ...   (the main of some/name.cc becomes the function name_main)
"""

import pathlib
import sys

HEAD = """
[[maybe_unused]] static int Run(int (*main)(), int, char**) { return main(); }
static int Run(int (*main)(int, char**), int argc, char** argv) { return main(argc, argv); }
"""


def in_namespace(path, lines):
    name = path.stem.replace("-", "_")
    lines = ["" if line.startswith("#include") else line for line in lines]
    # Only the main of a whole program may end without.
    lines[len(lines) - 1 - lines[::-1].index("}")] = "  return 0; }"
    return [f"namespace {name} {{", f'#line 1 "{path}"', *lines, "}",
            f'extern "C" int {name}_main(int argc, char** argv) {{ return Run({name}::main, argc, argv); }}']


def main():
    output, *paths = map(pathlib.Path, sys.argv[1:])
    programs = {path: path.read_text(encoding="utf-8").splitlines() for path in paths}
    includes = sorted({line for lines in programs.values() for line in lines if line.startswith("#include")}, reverse=True)
    joined = [line for path, lines in programs.items() for line in in_namespace(path, lines)]
    output.write_text("\n".join([*includes, HEAD, *joined, ""]), encoding="utf-8")


main()
