"""Runs clang-tidy, and skips each unit that has passed before with the same inputs.

Parsing headers takes half of a unit's time, so a unit starts from the precompiled header that the build gives it.
"""

from __future__ import annotations

import functools
import hashlib
import os
import re
import subprocess
import tempfile
import threading
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PROGRAM = "clang-tidy-22"
COMPILER = "clang++-22"  # clang-tidy reads only the precompiled headers of its own version
FLAGS = ("-std=c++23", "-D_FILE_OFFSET_BITS=64", "-D_GNU_SOURCE", "-I.", "-Itests/programs/guests",
         "-Itests/programs/guests/x86_64", "-Itests/programs/nodes/cpp", "-isystem/usr/share/include/llhttp")
# The analyzer follows paths only in the main file, unless that file has a name like this one.
UNIT_NAME = "UnifiedSource.cc"
BASE_HEADER = "sim/base/precompiled.h"
# The precompiled header of each set of arguments in meson.build. Each includes BASE_HEADER.
HEADERS = {"hot": BASE_HEADER, "hot_test": BASE_HEADER, "cold": BASE_HEADER, "host": "sim/host/precompiled.h",
           "hot_tool": "tools/run/precompiled.h", "tool": "tools/run/precompiled.h"}


def digest(parts: Iterable[str]) -> str:
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()


@functools.lru_cache(maxsize=None)
def digest_of_file(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else "missing"


def units_of(root: Path, files: Sequence[str]) -> list[list[str]]:
    """The files of a directory are one unit, because their headers take much of the time. The largest unit is first."""
    units: dict[Path, list[str]] = {}
    for path in files:
        # Two programs cannot be in one translation unit.
        is_alone = "\nint main(" in (root / path).read_text(encoding="utf-8")
        units.setdefault(Path(path) if is_alone else Path(path).parent, []).append(path)
    return sorted(units.values(), key=lambda names: -sum((root / name).stat().st_size for name in names))


def headers_for(root: Path, name: str) -> list[str]:
    """The precompiled headers that suit the targets of the nearest meson.build with any, the largest first."""
    builds = (root / directory / "meson.build" for directory in Path(name).parents[:-1])
    texts = (path.read_text(encoding="utf-8") for path in builds if path.is_file())
    text = next((text for text in texts if re.search(r"(executable|library)\(", text)), "")
    headers = {HEADERS[each] for each in re.findall(r"kwargs: (\w+)_code", text) if each in HEADERS}
    return sorted(headers - {BASE_HEADER}) * (len(headers) == 1) + [BASE_HEADER] * bool(headers)


class Linter:
    """For each command, the cache has the files that it read last, and a mark for each content of them that passed."""

    def __init__(self, root: Path, cache: Path, scratch: Path) -> None:
        self.root, self.cache, self.scratch = root, cache, scratch
        self.precompiling = threading.Lock()
        version = subprocess.run([PROGRAM, "--version"], capture_output=True, text=True, check=True).stdout
        self.setup = [version, digest_of_file(root / ".clang-tidy"), digest_of_file(Path(__file__))]
        self.cached = 0
        cache.mkdir(parents=True, exist_ok=True)

    def mark_of(self, command: str, inputs: Sequence[str]) -> Path:
        return self.cache / f"{digest([command, *inputs, *(digest_of_file(self.root / path) for path in inputs)])}.passed"

    def inputs_in(self, dependencies: Path) -> set[str]:
        """The files in a compiler's list of dependencies. Those of the checkout are relative to it."""
        read = dependencies.read_text().replace("\\\n", " ").partition(": ")[2].split()
        paths = (Path(os.path.realpath(self.root / path)) for path in read)
        return {str(path.relative_to(self.root) if path.is_relative_to(self.root) else path) for path in paths
                if not path.is_relative_to(self.scratch)}

    def precompiled_for(self, names: Sequence[str]) -> tuple[list[str], set[str]]:
        """The flags for a unit's precompiled header, and its inputs. Checks of macros would miss a file in that header."""
        for header in headers_for(self.root, names[0]):
            output = self.scratch / f"{digest([header])}.pch"
            dependencies = output.with_suffix(".d")
            with self.precompiling:
                if not dependencies.exists():
                    subprocess.run([COMPILER, *FLAGS, "-fpch-instantiate-templates", "-MD", "-MF", dependencies, "-x",
                                    "c++-header", header, "-o", output], cwd=self.root, capture_output=True, check=False)
            # An error in the header is reported with the unit.
            if output.exists() and (inputs := self.inputs_in(dependencies)).isdisjoint(names):
                return ["-include-pch", str(output)], inputs
        return [], set()

    def check(self, names: Sequence[str]) -> str:
        """The findings in a unit. A header is checked where a .cc file includes it."""
        command = digest([*self.setup, *names])
        list_of_inputs = self.cache / f"{command}.inputs"
        if list_of_inputs.exists() and self.mark_of(command, list_of_inputs.read_text().splitlines()).exists():
            self.cached += 1
            return ""
        sources = [name for name in names if name.endswith(".cc")] or names
        precompiled, read = self.precompiled_for(names)
        with tempfile.TemporaryDirectory(dir=self.scratch) as scratch:
            unit, dependencies = Path(scratch, UNIT_NAME), Path(scratch, "dependencies")
            unit.write_text("".join(f'#include "{name}"\n' for name in sources))
            done = subprocess.run(
                [PROGRAM, "--quiet", "--config-file=.clang-tidy", f"--header-filter=/({'|'.join(map(re.escape, names))})$",
                 unit, "--", *FLAGS, *precompiled, f"-Wp,-MD,{dependencies}"],
                cwd=self.root, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                # Normally stderr only counts the warnings that are not shown.
                return done.stdout or f"{PROGRAM} failed on {names[0]}:\n{done.stderr}"
            inputs = sorted(read | self.inputs_in(dependencies))
        list_of_inputs.write_text("\n".join(inputs))
        self.mark_of(command, inputs).touch()
        return ""


def run(root: Path, cache: Path, files: Sequence[str]) -> bool:
    units = units_of(root, files)
    # Hash first: a file that is edited during the run must not be marked as passed in its new form.
    for name in subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.cc", "*.h"], cwd=root, capture_output=True,
                               text=True, check=False).stdout.splitlines():
        digest_of_file(root / name)
    good = True
    with tempfile.TemporaryDirectory(prefix="lint-") as scratch, ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        linter = Linter(root.resolve(), cache, Path(scratch).resolve())
        for findings in pool.map(linter.check, units):
            print(findings, end="", flush=True)
            good = good and not findings
    print(f"lint: clang-tidy: {linter.cached} of {len(units)} units have passed before")
    return good
