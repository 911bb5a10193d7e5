#!/usr/bin/env python3
"""Writes the C++ source that holds a program. usage: embed.py HEADER FUNCTION PROGRAM OUTPUT"""

import hashlib
import os
import sys


def main() -> None:
    header, function, program, output = sys.argv[1], sys.argv[2], os.path.abspath(sys.argv[3]), sys.argv[4]
    # ccache does not read the file of an .incbin, so the source has to change with the program.
    with open(program, "rb") as file:
        digest = hashlib.sha256(file.read()).hexdigest()
    with open(output, "w", encoding="utf-8") as source:
        source.write(f'''#include "{header}"

asm(".pushsection .rodata\\n"
    "gyre_{function}_{digest}:\\n"
    "gyre_{function}_begin:\\n"
    ".incbin \\"{program}\\"\\n"
    "gyre_{function}_end:\\n"
    ".byte 0\\n"
    ".popsection");
extern "C" const char gyre_{function}_begin[], gyre_{function}_end[];

namespace gyre {{
std::string_view {function}() {{ return {{gyre_{function}_begin, gyre_{function}_end}}; }}
}}  // namespace gyre
''')


if __name__ == "__main__":
    main()
