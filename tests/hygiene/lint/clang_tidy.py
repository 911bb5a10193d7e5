"""Runs clang-tidy, and skips each unit that has passed before with the same inputs."""

from __future__ import annotations

import functools
import hashlib
import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

PROGRAM = "clang-tidy-22"
FLAGS = ("-std=c++20", "-x", "c++", "-D_FILE_OFFSET_BITS=64", "-D_GNU_SOURCE", "-I.", "-Itests/programs/guests",
         "-Itests/programs/guests/x86_64", "-Itests/programs/nodes/cpp", "-isystem/usr/share/include/llhttp")
# The analyzer follows paths only in the main file, unless that file has a name like this one.
UNIT_NAME = "UnifiedSource.cc"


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


class Linter:
    """For each command, the cache has the files that it read last, and a mark for each content of them that passed."""

    def __init__(self, root: Path, cache: Path) -> None:
        self.root, self.cache = root, cache
        version = subprocess.run([PROGRAM, "--version"], capture_output=True, text=True, check=True).stdout
        self.setup = [version, digest_of_file(root / ".clang-tidy"), digest_of_file(Path(__file__))]
        self.cached = 0
        cache.mkdir(parents=True, exist_ok=True)

    def mark_of(self, command: str, inputs: Sequence[str]) -> Path:
        return self.cache / f"{digest([command, *inputs, *(digest_of_file(self.root / path) for path in inputs)])}.passed"

    def check(self, names: Sequence[str]) -> str:
        """The findings in a unit. A header is checked where a .cc file includes it."""
        command = digest([*self.setup, *names])
        list_of_inputs = self.cache / f"{command}.inputs"
        if list_of_inputs.exists() and self.mark_of(command, list_of_inputs.read_text().splitlines()).exists():
            self.cached += 1
            return ""
        sources = [name for name in names if name.endswith(".cc")] or names
        with tempfile.TemporaryDirectory(prefix="lint-") as scratch:
            unit, dependencies = Path(scratch, UNIT_NAME), Path(scratch, "dependencies")
            unit.write_text("".join(f'#include "{name}"\n' for name in sources))
            done = subprocess.run(
                [PROGRAM, "--quiet", "--config-file=.clang-tidy", f"--header-filter=/({'|'.join(map(re.escape, names))})$",
                 unit, "--", *FLAGS, f"-Wp,-MD,{dependencies}"], cwd=self.root, capture_output=True, text=True, check=False)
            if done.returncode != 0:
                # Normally stderr only counts the warnings that are not shown.
                return done.stdout or f"{PROGRAM} failed on {names[0]}:\n{done.stderr}"
            read = dependencies.read_text().replace("\\\n", " ").partition(": ")[2].split()
        inputs = sorted({os.path.realpath(path) if os.path.isabs(path) else path for path in read if path != str(unit)})
        inputs = [os.path.relpath(path, self.root) if Path(path).is_relative_to(self.root) else path for path in inputs]
        list_of_inputs.write_text("\n".join(inputs))
        self.mark_of(command, inputs).touch()
        return ""


def run(root: Path, cache: Path, files: Sequence[str]) -> bool:
    linter, units = Linter(root, cache), units_of(root, files)
    # Hash first: a file that is edited during the run must not be marked as passed in its new form.
    for name in subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.cc", "*.h"], cwd=root, capture_output=True,
                               text=True, check=False).stdout.splitlines():
        digest_of_file(root / name)
    good = True
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for findings in pool.map(linter.check, units):
            print(findings, end="", flush=True)
            good = good and not findings
    print(f"lint: clang-tidy: {linter.cached} of {len(units)} units have passed before")
    return good
