#!/usr/bin/python3
"""Lists each probe of the source (sim/base/probe.h) with the tests that reached it. Probes that nothing reached come last."""

from __future__ import annotations

import argparse
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# Words of a test's command that say nothing about the test.
WRAPPERS = {"-B", "as-user", "bash", "env", "python3"}


def probes_in_source() -> dict[str, str]:
    """The file of each probe, by name."""
    probes: dict[str, str] = {}
    for path in sorted(path for top in ("checkers", "sim", "tools", "workloads") for path in (ROOT / top).rglob("*.cc")):
        for name in re.findall(r'\bPROBE(?:_IF)?\(\s*"([^"]*)"', path.read_text()):
            if name in probes or re.search("[/@]", name):
                sys.exit(f"{path}: the name '{name}' must be unique, and must have no '/' or '@'.")
            probes[name] = str(path.relative_to(ROOT))
    return probes


def labels_by_probe(directory: Path) -> dict[str, set[str]]:
    labels: dict[str, set[str]] = {}
    for file in directory.iterdir():
        name, _, label = file.name.partition("@")
        labels.setdefault(name, set()).add(" ".join(word for word in label.split() if word not in WRAPPERS))
    return labels


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="the value of GYRE_PROBES")
    parser.add_argument("--labels", type=int, default=5, help="how many tests to name for each probe (default: 5)")
    options = parser.parse_args()
    if not options.directory.is_dir():
        parser.error(f"{options.directory} is not a directory")
    reached = labels_by_probe(options.directory)
    probes = probes_in_source()
    for name in sorted(probes, key=lambda name: -len(reached.get(name, ()))):
        labels = sorted(reached.get(name, ()))
        named = "; ".join(labels[:options.labels] + ["..."] * (len(labels) > options.labels))
        print(f"{len(labels):4}  {name} ({probes[name]}): {named or 'NOT REACHED'}")


if __name__ == "__main__":
    main()
