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

from edit_projects import PROJECTS, Edit
from edits import Checkout, Ran


def replay_after(checkout: Checkout, changes: list[list[str]], second_bug: bool) -> Ran:
    checkout.edit([(Edit(file, old, new), "{}") for file, old, new in changes], second_bug)  # Braces stay as they are.
    return checkout.sh("$GYRE replay seeds/bug.json --jobs 1 --json")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("gyre", type=Path)
    parser.add_argument("edits", type=Path)
    parser.add_argument("projects", nargs="*", help="names (default: all)")
    parser.add_argument("--second-bug", action="store_true", help="add an unrelated bug to each edit and fix")
    parser.add_argument("--directory", help="keeps the failures for the next call (default: a temporary directory)")
    args = parser.parse_intermixed_args()
    edits = json.loads(args.edits.read_text())
    results: dict[str, list[Ran]] = defaultdict(list)
    with tempfile.TemporaryDirectory() as temporary:
        scratch = Path(args.directory or temporary).resolve()
        scratch.mkdir(exist_ok=True)
        for project in PROJECTS:
            own = [edit for edit in edits if edit["project"] == project.name]
            if not own or (args.projects and project.name not in args.projects):
                continue
            checkout = Checkout(project, scratch, str(args.gyre.resolve()))
            checkout.save("$GYRE", "bug")
            for edit in own:
                ran = replay_after(checkout, edit["changes"], args.second_bug)
                results[edit["kind"]].append(ran)
                print(f"{project.name:33} {edit['kind']:12} exit {ran.status} {ran.cpu_seconds:6.1f} s  {edit['what']}", flush=True)
    for kind, replays in results.items():
        print(f"{kind}: exit statuses {dict(Counter(ran.status for ran in replays))}, {sum(ran.cpu_seconds for ran in replays):.0f} s of CPU")


if __name__ == "__main__":
    main()
