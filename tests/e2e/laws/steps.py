"""The chain of commands of a case: find a run, keep it in some form, and work with it.

To add a step, write a function with @step, and list its name in the dimension `steps` of cases.py.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from shlex import quote

import configuration
import editor
import law_book
import report_checks
from checkouts import Checkout, restoring
from environments import WITHOUT_NAMESPACES, Done, Json
from users import VERDICTS, User, Violated, printed_commands, verb_of, with_options

Step = Callable[[User], None]
STEPS: dict[str, Step] = {}


class NotApplicable(Exception):
    """The step needs another run than the case has found, such as a failure."""


def step(function: Step) -> Step:
    STEPS[function.__name__.replace("_", "-")] = function
    return function


def only_if(condition: object) -> None:
    if not condition:
        raise NotApplicable


def fails(result: Json) -> bool:
    return result["valid"] is False


def seed_of(result: Json) -> str:
    return f"{'s' if result['varied'] else ''}{result['seed']}"


def run_with_logs(user: User) -> str:
    return quote(user.found["store"] if user.subject.endswith(".json") else user.subject)


def subject_in(user: User, checkout: Checkout) -> str:
    """The subject's path in a clone, which has a copy unless the store is outside the checkout."""
    only_if((checkout.cwd / user.subject).exists())
    return quote(user.subject)


# Finding a run


def run_seed(user: User, seed: str) -> Done:
    verb = "run" if user.case.is_a("run") else "test"
    done = user.expect(f"gyre {verb} --json --seed {seed} {user.arguments}", *VERDICTS)
    user.check(law_book.status_matches_verdicts, done, [done.json])
    return done


def search(user: User) -> tuple[Done, Json]:
    """Returns the command and one of its runs, preferably a stored failure."""
    case, first, out = user.case, int(user.case["first-seed"]), user.scratch / "search.jsonl"
    options = f"--json --jobs {case['jobs']} {case['report']} {user.arguments}"
    if case.is_a("run"):
        last = first + (2 if case["bug"] == "none" else 15)
        done = user.expect(f"gyre run --seeds {first}-{last} {options}", *VERDICTS)
        results = [done.json]
    else:
        done = user.expect(f"gyre sweep --seeds {first}-{first + 1} --out {quote(str(out))} {options}", *VERDICTS)
        results = [json.loads(line) for line in out.read_text().splitlines()]
    user.check(law_book.status_matches_verdicts, done, results)
    if "--junit" in case["report"]:
        user.check(law_book.junit_matches_status, done.cwd / "junit.xml", done, results)
    if "--db" in case["report"]:
        user.expect("gyre sweep failures seeds.db", *((1,) if done.status == 1 else (0, 2)))
    return done, max(results, key=lambda result: (fails(result), bool(result["store"]), result["seed"]))


@step
def find(user: User) -> None:
    if user.case["secret"] == "exported":
        user.shell.env["SHOP_TOKEN"] = configuration.SECRET
    if user.case["first"] == "search":
        done, result = search(user)
    else:
        done = run_seed(user, user.case["first-seed"])
        result = done.json
    if user.case["secret"] == "typed":  # later commands read a secret from the environment
        user.shell.env["SHOP_TOKEN"] = configuration.SECRET
    user.check(law_book.run_is_deterministic, result)
    user.paste_from(done)
    if user.case["first"] == "search":
        alone = run_seed(user, seed_of(result)).json
        user.check(law_book.seed_alone_is_the_same, alone, result)
        result = result if result["store"] else alone
    user.found, user.result, user.subject = result, result, result["store"]
    if fails(result):
        report = user.expect(f"gyre explain {quote(user.subject)}", 0)
        user.require(law_book.failure_is_the_planted_bug, report, user.case)


# Keeping the run: these steps replace the subject


def replay_unchanged(user: User, arguments: str, cwd: Path | None = None) -> Done:
    done = user.run(f"gyre replay --json --nearby 1 {arguments}", cwd)
    user.require(law_book.replay_reproduces, done, user.result)
    return done


@step
def shrink(user: User) -> None:
    only_if(fails(user.result))
    done = user.expect(f"gyre shrink --json --jobs 1 --time-budget 1 {user.store_option} {quote(user.subject)}", 1)
    shrunk = user.read(done.json["store"])["result"]
    user.check(law_book.failure_is_kept, user.result, shrunk)
    user.check(law_book.shrunk_run_is_no_larger, done.json)
    user.subject, user.result = done.json["store"], shrunk
    run = user.checkout.cwd / user.subject
    missing = report_checks.missing_items(run, user.expect(f"gyre explain --json {quote(user.subject)}", 0).json)
    user.check(law_book.report_lists_each_item, missing, show=str(missing))
    with report_checks.claimed_runs(run) as copies:
        others = [user.shell.run(f"gyre replay --json --nearby 0 {quote(str(copy))}", user.checkout.cwd).json for copy in copies]
    user.check(law_book.claim_is_a_run, len(report_checks.invocations(run)), others, show=str(others))
    user.paste_from(done)


@step
def save(user: User) -> None:
    done = user.expect(f"gyre save --nearby 1 {quote(user.subject)} seeds/bug.json", 0)
    saved = user.read("seeds/bug.json")
    user.check(law_book.failure_is_kept, user.result, saved["result"])
    # Without git, nothing shows that a file of settings may be shared. gyre must then say why it quotes nothing.
    if fails(user.result) and not (user.case["git"] == "none" and "does not quote the failure" in done.output):
        story = saved.get("story") or ""
        user.check(law_book.story_says_what_failed, story, user.result, user.case, show=f"story: {story!r}")
    user.subject, user.result, user.has_packed_files = "seeds/bug.json", saved["result"], False
    user.paste_from(done)


@step
def pack(user: User) -> None:
    done = user.expect(f"gyre pack --json {quote(user.subject)} bug.pack", 0)
    user.subject, user.result, user.has_packed_files = "bug.pack", {**user.result, "digest": done.json["digest"]}, True
    user.paste_from(done)


# Working with the run


@step
def replay(user: User) -> None:
    user.paste_from(replay_unchanged(user, f"--strict {quote(user.subject)}"))


@step
def watch(user: User) -> None:
    scratch = quote(str(user.scratch))
    options = f"--log-stderr --pcap {scratch}/run.pcap --keep-files {scratch}/files"
    user.paste_from(replay_unchanged(user, f"{options} {quote(user.subject)}"), "replay")


@step
def from_outside(user: User) -> None:
    done = replay_unchanged(user, quote(str(user.checkout.cwd / user.subject)), user.scratch / "home")
    user.paste_from(done, "test", "run")


@step
def replay_in_clone(user: User) -> None:
    clone = user.clone()
    with user.checkout.moved_away():
        # Node.js walks the checkout's path, and a seed file does not have the author's path.
        if user.case["interpreter"] == "node" and user.subject.endswith(".json"):
            user.require(law_book.verdict_travels, user.run(f"gyre replay --json {subject_in(user, clone)}", clone.cwd), user.result)
        else:
            user.paste_from(replay_unchanged(user, subject_in(user, clone), clone.cwd), "test", "run")


@step
def paste_in_clone(user: User) -> None:
    only_if(fails(user.found))
    line = user.expect(f"gyre explain --json {quote(user.found['store'])}", 0).json["command"]
    only_if(line)
    clone = user.clone()
    with user.checkout.moved_away():
        user.check(law_book.printed_command_travels, user.run(with_options(line, "--json"), clone.cwd), user.found)


@step
def bisect(user: User) -> None:
    only_if(fails(user.result))
    done = user.expect(f"gyre bisect --json --jobs 1 --time-budget 1 {user.store_option} {quote(user.subject)}", 0, 2)
    if done.json.get("passing_run"):
        user.check(law_book.passing_run_passes, user.read(done.json["passing_run"])["result"])
    user.paste_from(done)


@step
def check(user: User) -> None:
    only_if(user.result["anomaly"] in (None, "duplicated", "invariant-violated"))  # a history has no crashes
    prefix = configuration.project_prefix(user.case, user.checkout.cwd)
    workload = configuration.options_of(user.case, prefix)["workload"][0]
    statuses = (1,) if fails(user.result) else (0, 2)
    user.expect(f"gyre check --json -w {quote(workload)} {run_with_logs(user)}", *statuses)


@step
def inspect(user: User) -> None:
    run, page = run_with_logs(user), quote(str(user.scratch / "page.html"))
    for command in ("explain", f"explain --html {page}", "journal --to 0.5", "plot", f"diff {run}"):
        user.paste_from(user.expect(f"gyre {command} {run}", 0))


# Changing the project


def replay_changed(user: User, checkout: Checkout, nearby: int = 1) -> Done:
    project = " --project ." if user.has_packed_files else ""
    return user.run(f"gyre replay --json --jobs 1 --nearby {nearby} {subject_in(user, checkout)}{project}", checkout.cwd)


def replay_fixed(user: User, checkout: Checkout) -> None:
    done = replay_changed(user, checkout)
    user.check(law_book.fix_passes, done, user.case)
    user.paste_from(done)


def follow_advice(user: User) -> None:
    report = user.expect(f"gyre explain {quote(user.subject)}", 0)
    line = next(line for line in printed_commands(report) if verb_of(line) == "replay")
    user.check(law_book.advice_tests_the_fix, report.text, user.run(with_options(line, "--json --nearby 0")), user.case)


@step
def fix(user: User) -> None:
    only_if(fails(user.result))
    with restoring(user.checkout.file_with_bug):
        user.checkout.plant("none")
        replay_fixed(user, user.checkout)
        if user.has_packed_files:
            follow_advice(user)


@step
def fix_in_clone(user: User) -> None:
    """The first checkout still exists, and still has the bug."""
    only_if(fails(user.result))
    clone = user.clone()
    clone.plant("none")
    replay_fixed(user, clone)


@step
def harmless_edit(user: User) -> None:
    only_if(fails(user.result))
    path = user.checkout.file_with_bug
    with restoring(path):
        path.write_bytes(path.read_bytes() + b"\n")
        done = replay_changed(user, user.checkout, nearby=20)
        user.check(law_book.bug_still_fails, done)
        user.paste_from(done)


@step
def add_service(user: User) -> None:
    """The fixed program needs a service that the test did not have when the failure was saved."""
    only_if(fails(user.result))
    if not user.subject.endswith(".json"):
        save(user)
    checkout = user.checkout
    with restoring(checkout.file_with_bug), restoring(checkout.cwd / "gyre.toml"):
        checkout.plant("needs-cache")
        configuration.write_toml(user.case, checkout.cwd, ["service=cache={project}app/ids proxy n0"])
        replay_fixed(user, checkout)


@step
def against(user: User) -> None:
    only_if(fails(user.found))
    old = user.clone()
    old.plant("none")
    seed, path = seed_of(user.found), quote(os.path.relpath(old.top, user.checkout.cwd.resolve()))
    sweep = f"gyre sweep --seed {seed}" + ("" if user.found["varied"] else " --fixed")
    only_if(user.run(f"gyre test --seed {seed} {configuration.arguments(user.case, old.cwd)}", old.cwd).status == 0)
    done = user.run(f"{sweep} --doublecheck-ratio 0 --against {path} {user.arguments}")
    user.check(law_book.regression_is_reported, done)
    user.paste_from(done)


@step
def without_namespaces(user: User) -> None:
    """Such runs are leaky, so only the laws of every command apply."""
    only_if(user.case["namespaces"] == "also-denied")
    only_if(user.shell.run(f"{WITHOUT_NAMESPACES} true", user.checkout.cwd).status == 0)
    verb, run = "run" if user.case.is_a("run") else "sweep", quote(user.found["store"])
    statuses = (*VERDICTS, 254) if user.case.is_a("serve", "services") else VERDICTS  # servers start, but have no network
    user.expect(f"{WITHOUT_NAMESPACES} gyre replay --nearby 0 {run}", *statuses, 3)
    if fails(user.found):
        user.run(f"{WITHOUT_NAMESPACES} gyre shrink --jobs 1 --time-budget 0.05 {user.store_option} {run}")
    user.expect(f"{WITHOUT_NAMESPACES} gyre {verb} --seeds 1-2 {user.arguments}", *statuses, 3)


@step
def edit(user: User) -> None:
    only_if(user.case["edit"] != "none")
    editor.edit_during_search(user)


@step
def look_for_secret(user: User) -> None:
    """The scratch directory has the checkouts, the stores, the reports and the unpacked packs."""
    only_if(user.case["secret"] != "none")
    files = subprocess.run(["grep", "-rlsF", configuration.SECRET, "."], cwd=user.scratch, text=True, check=False,
                           stdout=subprocess.PIPE).stdout
    user.check(law_book.secret_is_not_stored, files.splitlines(), show=files)


def take(user: User, name: str) -> None:
    user.step = name
    with contextlib.suppress(NotApplicable):
        STEPS[name](user)
        user.exercised.add(name)


def take_all(user: User) -> None:
    try:
        take(user, "find")
    except Violated:
        return
    user.shell.profile.append(user.case["later-shell"])
    keeping = [] if user.case["keep"] == "run" else user.case["keep"].split("+")
    for name in (*keeping, "replay", *user.case.values["steps"], "edit", "without-namespaces", "look-for-secret"):
        with contextlib.suppress(Violated):
            take(user, name)
