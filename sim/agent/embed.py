#!/usr/bin/env python3
"""Builds the Java agent, and writes the C++ source that holds its jar. Without sources, the jar is empty.

usage: embed.py OUTPUT [JAVAC ASM_JAR SOURCE...]
"""

from __future__ import annotations

import io
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

# The program may have its own version of ASM. Both names have the same length, so class files stay valid.
ASM_PACKAGE = "org/objectweb/asm"
PRIVATE_PACKAGE = "gyre/agent/shaded"
BYTES_PER_LINE = 64


def build_jar(javac: str, asm: str, *sources: str) -> bytes:
    files = {"META-INF/MANIFEST.MF": b"Manifest-Version: 1.0\nPremain-Class: gyre.agent.Agent\n"}
    with tempfile.TemporaryDirectory() as classes:
        subprocess.run([javac, "--release", "8", "-nowarn", "-g:none", "-cp", asm, "-d", classes, *sources], check=True)
        files.update({str(path.relative_to(classes)): path.read_bytes() for path in Path(classes).rglob("*.class")})
    with zipfile.ZipFile(asm) as library:
        files.update({name: library.read(name) for name in library.namelist()
                      if name.startswith(ASM_PACKAGE) and name.endswith(".class")})
    jar = io.BytesIO()
    with zipfile.ZipFile(jar, "w") as archive:
        for name, content in sorted(files.items()):
            archive.writestr(zipfile.ZipInfo(name.replace(ASM_PACKAGE, PRIVATE_PACKAGE)),
                             content.replace(ASM_PACKAGE.encode(), PRIVATE_PACKAGE.encode()))
    return jar.getvalue()


def main() -> None:
    jar = build_jar(*sys.argv[2:]) if sys.argv[2:] else b""
    rows = "".join(",".join(map(str, jar[at:at + BYTES_PER_LINE])) + ",\n" for at in range(0, len(jar), BYTES_PER_LINE))
    Path(sys.argv[1]).write_text(f"""#include <string_view>

namespace gyre {{
std::string_view JavaAgentJar() {{
  static const unsigned char kJar[] = {{{rows}0}};
  return {{reinterpret_cast<const char*>(kJar), sizeof kJar - 1}};
}}
}}  // namespace gyre
""", encoding="utf-8")


if __name__ == "__main__":
    main()
