#!/usr/bin/env python3
"""Replays saved failures after edits whose author has not seen how gyre judges a change (docs/internals/benchmarks.md).

EDITS is a JSON array of {"project", "kind", "what", "changes"}. The project is one of edit_projects.py. The kind is
"fix", or any other word for an edit that keeps the bug. Each change is [file, old text, new text].
"""

from __future__ import annotations

import argparse
import json
import tempfile
from collections import Counter, defaultdict
from pathlib import Path

from edit_projects import PROJECTS
from edits import Checkout, Ran


def replay_after(checkout: Checkout, changes: list[list[str]]) -> Ran:
    checkout.edit([])
    for name, old, new in changes:
        file = checkout.path / name
        if old and old not in file.read_text():
            raise RuntimeError(f"{file} lacks {old!r}")
        file.write_text(file.read_text().replace(old, new) if old else new)
    checkout.sh(checkout.project.build, 0)
    return checkout.sh("$GYRE replay seeds/bug.json --jobs 1 --json")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("edits", type=Path)
    parser.add_argument("--directory", help="keeps the failures for the next call (default: a temporary directory)")
    args = parser.parse_args()
    edits = json.loads(args.edits.read_text())
    results: dict[str, list[Ran]] = defaultdict(list)
    with tempfile.TemporaryDirectory() as temporary:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        for project in PROJECTS:
            own = [edit for edit in edits if edit["project"] == project.name]
            if not own:
                continue
            checkout = Checkout(project, scratch, str(args.gyre.resolve()))
            checkout.save("$GYRE", "bug")
            for edit in own:
                ran = replay_after(checkout, edit["changes"])
                results[edit["kind"]].append(ran)
                print(f"{project.name:33} {edit['kind']:12} exit {ran.status} {ran.cpu_seconds:6.1f} s  {edit['what']}", flush=True)
    for kind, replays in results.items():
        print(f"{kind}: exit statuses {dict(Counter(ran.status for ran in replays))}, {sum(ran.cpu_seconds for ran in replays):.0f} s of CPU")


if __name__ == "__main__":
    main()
