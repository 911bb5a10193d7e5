#!/usr/bin/env python3
"""Writes the C++ source that holds the first program of containers. usage: embed.py PROGRAM OUTPUT"""

import hashlib
import os
import sys


def main() -> None:
    program, output = os.path.abspath(sys.argv[1]), sys.argv[2]
    # ccache does not read the file of an .incbin, so the source has to change with the program.
    with open(program, "rb") as file:
        digest = hashlib.sha256(file.read()).hexdigest()
    with open(output, "w", encoding="utf-8") as source:
        source.write(f'''#include "sim/host/start/container_init.h"

asm(".pushsection .rodata\\n"
    "gyre_init_{digest}:\\n"
    "gyre_init_begin:\\n"
    ".incbin \\"{program}\\"\\n"
    "gyre_init_end:\\n"
    ".byte 0\\n"
    ".popsection");
extern "C" const char gyre_init_begin[], gyre_init_end[];

namespace gyre {{
std::string_view ContainerInitFile() {{ return {{gyre_init_begin, gyre_init_end}}; }}
}}  // namespace gyre
''')


if __name__ == "__main__":
    main()
