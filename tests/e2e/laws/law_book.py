"""The laws. Each is a predicate whose docstring states it.

To add a law, write it here. A law marked @always is checked after every command. Otherwise, check it in a step.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar
from xml.etree import ElementTree

import report_checks
from cases import Case
from configuration import SECRET
from environments import Done, Json

Law = Callable[..., bool]
SomeLaw = TypeVar("SomeLaw", bound=Law)
LAWS: list[Law] = []
ALWAYS: list[Law] = []
STATUS_OF_VERDICT: dict[object, int] = {True: 0, False: 1, "unknown": 2}


def law(predicate: SomeLaw) -> SomeLaw:
    LAWS.append(predicate)
    return predicate


def always(predicate: Callable[[Done], bool]) -> Callable[[Done], bool]:
    ALWAYS.append(predicate)
    return law(predicate)


# Any command


@always
def no_crash(done: Done) -> bool:
    """A command exits in time with a documented status, and prints valid UTF-8."""
    return done.status in (0, 1, 2, 3, 4, 125, 254) and "\ufffd" not in done.output


@always
def json_is_last(done: Done) -> bool:
    """With --json, the last line is an object, and its status is the exit status."""
    if " --json" not in done.line or done.status > 4:
        return True
    return bool(done.json) and done.json.get("status", done.status) == done.status


@always
def secret_is_not_printed(done: Done) -> bool:
    """No output contains the value of a secret."""
    return SECRET not in done.output


@law
def project_is_unchanged(changed: list[str]) -> bool:
    """The real project is unchanged after any command, with and without namespaces."""
    return not changed


@law
def secret_is_not_stored(files_with_secret: list[str]) -> bool:
    """No file that gyre writes contains the value of a secret."""
    return not files_with_secret


@law
def command_works(done: Done, statuses: tuple[int, ...]) -> bool:
    """An ordinary command is accepted, and exits with a status that fits the run."""
    return done.status in statuses


# Printed commands


@law
def printed_command_works(pasted: Done, statuses: tuple[int, ...]) -> bool:
    """A printed command works when it is pasted."""
    return pasted.status in statuses and not re.search(r"(?m)^bash: ", pasted.text)


@law
def printed_paths_are_relative(line: str, roots: list[Path]) -> bool:
    """A command that is printed inside the project has no absolute path of the project."""
    return not any(re.search(rf"(?<![\w.]){re.escape(str(root))}(?![\w-])", line) for root in roots)


@law
def printed_command_travels(pasted: Done, result: Json) -> bool:
    """The command in a report has the same outcome in another checkout."""
    return pasted.status == STATUS_OF_VERDICT[result["valid"]] and pasted.json.get("anomaly") == result["anomaly"]


# Verdicts and reports


@law
def status_matches_verdicts(done: Done, results: list[Json]) -> bool:
    """A command exits with 1 if and only if one of its runs is invalid."""
    return (done.status == 1) == any(result["valid"] is False for result in results)


@law
def run_is_deterministic(result: Json) -> bool:
    """A run of these programs is graded exact."""
    return bool(result["grade"] == "exact")


@law
def seed_alone_is_the_same(alone: Json, searched: Json) -> bool:
    """A seed has the same run alone as in a search."""
    return all(alone[field] == searched[field] for field in ("valid", "digest"))


@law
def failure_is_the_planted_bug(report: Done, case: Case) -> bool:
    """Only the planted bug fails a run, and the report names it in the headline or among the other failures."""
    # One bug can cause two failures, such as a crashed server and a test that waits for it. Either can come first.
    headline = report.text.split("\n\n")[0]
    others = report.text.partition("## Other failures")[2]
    return bool(re.search(case.bug.symptom, " ".join(f"{headline} {others}".split())))


@law
def junit_matches_status(report: Path, done: Done, results: list[Json]) -> bool:
    """The JUnit report has a failure if and only if the command found one, or a seed has no verdict."""
    has_problem = done.status == 1 or any(result["valid"] == "unknown" for result in results)
    return report.exists() and bool(ElementTree.parse(report).findall(".//failure")) == has_problem


@law
def story_says_what_failed(story: str, result: Json, case: Case) -> bool:
    """A seed file's story describes the failure, and is more than the name of the anomaly."""
    description = re.sub(rf"^{re.escape(result['anomaly'])}( \(.*\))?$", "", story)
    return bool(re.search(case.bug.symptom, description)) or bool(result["text"]) and result["text"][:20] in description


# Replays and searches


@law
def verdict_travels(replay: Done, result: Json) -> bool:
    """A seed file has its verdict in any checkout, even if its program depends on the checkout's path."""
    return replay.status == STATUS_OF_VERDICT[result["valid"]]


@law
def replay_reproduces(replay: Done, result: Json) -> bool:
    """A replay of unchanged files has the recorded verdict and digest, in any directory and checkout."""
    return replay.status == STATUS_OF_VERDICT[result["valid"]] and replay.json.get("digest") == result["digest"]


@law
def failure_is_kept(before: Json, after: Json) -> bool:
    """Shrinking and saving keep the verdict and the anomaly."""
    return all(before[field] == after[field] for field in ("valid", "anomaly"))


@law
def shrunk_run_is_no_larger(summary: Json) -> bool:
    """Shrinking adds no operations, faults or nodes."""
    before, after = summary["before"], summary["after"]
    return not before or all(after[field] <= before[field] for field in ("operations", "faults", "nodes"))


@law
def report_lists_each_item(missing: list[object]) -> bool:
    """The report of a shrunk run has each of its operations, faults, delays, losses and pauses."""
    return not missing


@law
def claim_is_a_run(operations: int, others: list[Json]) -> bool:
    """If a report says that the run passes without an item, it does, and it still has its operations."""
    return not others or any(report_checks.supports_claim(operations, other) for other in others)


@law
def passing_run_passes(result: Json) -> bool:
    """The run that bisect presents as passing is not invalid."""
    return result["valid"] is not False


# Changes to the project


@law
def fix_passes(replay: Done, case: Case) -> bool:
    """A replay tests the current checkout, so a fix passes, unless a fault or a timeout leaves it unexercised."""
    # A correct program can also run out of time, or be down for the saved request. gyre must not call that a pass.
    can_be_cut_short = bool(case.faults or re.search("rpc-timeout|faults=|p-loss", case["options"]))
    return replay.status == 0 or can_be_cut_short and replay.status == 2 and replay.json.get("answer") == "not-exercised"


@law
def advice_tests_the_fix(advice: str, replay: Done, case: Case) -> bool:
    """The replay that a report recommends for a fix runs the fixed program, or gyre names --project."""
    return fix_passes(replay, case) or "--project" in advice + replay.text


@law
def bug_still_fails(replay: Done) -> bool:
    """A harmless edit does not hide a saved failure."""
    return replay.status == 1 and replay.json.get("answer") != "fails-differently"


@law
def regression_is_reported(comparison: Done) -> bool:
    """--against CHECKOUT fails for a seed that is valid in that checkout and invalid in this one."""
    return comparison.status == 1


@law
def unrelated_edit_changes_nothing(quiet: object, edited: object) -> bool:
    """A command has the same result if a file that no program reads changes meanwhile."""
    return edited == quiet


@law
def broken_file_is_not_a_failure(quiet: object, edited: object, done: Done, name: str) -> bool:
    """If a file that runs read changes, gyre goes on with the old content, or exits with 254 and names the file."""
    blames_a_run = re.search(r"(?mi)^seed s?\d+ +(invalid|fail)|^Failed:|not reproduced|\bleaky\b", done.text)
    names_file = name in done.text.partition("gyre: ")[2]
    return not blames_a_run and (edited == quiet or done.status == 254 and names_file)
