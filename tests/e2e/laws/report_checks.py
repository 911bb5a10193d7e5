"""Compares the report of a shrunk run with the run's own files."""

from __future__ import annotations

import contextlib
import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from environments import Json

DECISIONS = {"delay": r"takes .* instead of", "loss": r"A message .*is lost", "duplicate": "arrives twice", "service": "an old state",
             "thread": "out of turn", "disk": "unsynced change", "hang-up": "hangs up on its", "pause": "pause"}
NOUNS = {"stale read": "service", "thread switch": "thread", "disk loss": "disk"}


def lines_of(path: Path) -> list[Json]:
    return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []


def invocations(run: Path) -> list[Json]:
    return [op for op in lines_of(run / "history.jsonl") if op.get("type") == "invoke" and not op.get("recovery")]


def defaults_of(config: Json) -> dict[str, int]:
    return {each["kind"]: each["value"] for each in map(json.loads, config["overrides"]) if each.get("key") == "*"}


def missing_items(run: Path, report: Json) -> list[tuple[str, int, int]]:
    """`report` is from `gyre explain --json`. Returns (kind, items, moments) where the report has too few moments."""
    config = json.loads((run / "run.json").read_text())["config"]
    operations, usual = invocations(run), defaults_of(config)
    if "operation" not in usual or not operations:
        return []
    begun, end = operations[0]["time"], max((each["time"] for each in report["moments"]), default=0)
    wanted = {r"^(gyre |The clock|Clients start)": sum("kind" in fault for fault in config["faults"] if (run / "shrunk").exists())}
    if operations[0]["f"].startswith("serial/"):  # the serial runs of a trial are not items
        plan = operations[0]["value"]
        operations = plan.get("prefix", []) + [plan[part] for part in "ab" if part in plan]
    wanted[r"\bc\d+\b| runs "] = len(operations)
    for kind, pattern in DECISIONS.items():
        wanted[pattern] = sum(each.get("kind") == kind and each["value"] != usual[kind] and begun <= each["at"] <= end
                              for each in lines_of(run / "decisions.jsonl") if kind in usual)
    texts = [each["text"] for each in report["moments"]]
    texts += [line for block in report["evidence"] if "--full" in block["title"] for line in block["lines"]]
    counts = [(pattern, count, sum(bool(re.search(pattern, text)) for text in texts)) for pattern, count in wanted.items()]
    return [(pattern, count, listed) for pattern, count, listed in counts if listed < count]


@contextlib.contextmanager
def claimed_runs(run: Path) -> Iterator[list[Path]]:
    """Copies of the run without the item that its report names. Several items can have that time, and one must pass."""
    claim = (lines_of(run / "experiments.json") or [{}])[0]
    record = json.loads((run / "run.json").read_text())
    config, edits = record["config"], []
    if claim.get("without"):
        noun, faults = claim["without"][len("the "):].rsplit(" at ", 1)[0], config["faults"]
        injected = [op["time"] for op in lines_of(run / "history.jsonl") if op.get("process") == "nemesis"]
        edits = [{"faults": faults[:i] + faults[i + 1:]} for i, fault in enumerate(faults)
                 if injected and injected[0] - faults[0]["at"] + fault["at"] == claim["from"]]
        kind = NOUNS.get(noun, noun if noun in DECISIONS else "operation")
        edits += [{"overrides": [*config["overrides"], json.dumps({**each, "value": defaults_of(config).get(kind, 0), "at": 0})]}
                  for each in lines_of(run / "decisions.jsonl") if (each.get("kind"), each.get("at")) == (kind, claim["from"])]
        assert edits, f"the run does not have {claim['without']}"
    with contextlib.ExitStack() as stack:
        copies = [Path(stack.enter_context(tempfile.TemporaryDirectory(dir=run.parent))) for _ in edits]
        for copy, edit in zip(copies, edits):
            (copy / "run.json").write_text(json.dumps({**record, "config": {**config, **edit}}))
        yield copies


def supports_claim(operations: int, other: Json) -> bool:
    """`other` is the result of a run. A pass does not count the recovery check, so `operations` must not either."""
    passes = other["valid"] is True or other["anomaly"] == "no-success"
    return bool(passes and other["operations"] >= max(1, operations // 2))
