"""Edits a file of a correct project while gyre searches it, and compares the result with an undisturbed search."""

from __future__ import annotations

import contextlib
import json
import shlex
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import law_book
from cases import Skipped
from checkouts import restoring
from environments import Done, Meanwhile
from users import User

POLL_INTERVAL_S = 0.002
TEMPORARY_NAME = "saving~"
# If a search ends before the edit, the next one is longer.
SEED_COUNTS = (2, 8, 32)


def replace(path: Path) -> None:
    """Saves a half-written file as an editor or a linker does, by renaming."""
    temporary = path.with_name(TEMPORARY_NAME)
    temporary.write_text("unfinished(\n")
    temporary.chmod(path.stat().st_mode)
    temporary.rename(path)


def keep_saving(path: Path, command: subprocess.Popen[bytes]) -> None:
    """A single save is so brief that a run would rarely see the temporary file."""
    while command.poll() is None:
        path.with_name(TEMPORARY_NAME).touch()
        time.sleep(POLL_INTERVAL_S)
        replace(path)


def append(path: Path) -> None:
    with path.open("a") as file:
        file.write("unfinished(\n")


def edit_of(user: User) -> tuple[str, Callable[[Path], None]]:
    edits: dict[str, tuple[str, Callable[[Path], None]]] = {
        "create": ("app/new.md", append),
        "save": ("app/todo.md", replace),
        "remove": ("app/todo.md", Path.unlink),
        "break-module": (user.case.interpreter.module, append),
        "break-program": (user.case.interpreter.script or "app/ids", replace),
    }
    return edits[user.case["edit"]]


def runs_program(pid: int) -> bool:
    """Whether the program under test is this process or one of its descendants."""
    with contextlib.suppress(OSError):  # the process has exited
        if Path(f"/proc/{pid}/comm").read_text() == "ids-started\n":
            return True
        lists = Path(f"/proc/{pid}/task").glob("*/children")
        return any(runs_program(int(child)) for children in lists for child in children.read_text().split())
    return False


class Editor:
    """Edits once the program under test has started. By then, a run has read the module and listed the directory."""

    def __init__(self, path: Path, edit: Callable[[Path], None], autosaves: bool) -> None:
        self.path, self.edit, self.autosaves = path, edit, autosaves
        self.was_in_time = False

    def __call__(self, command: subprocess.Popen[bytes]) -> None:
        while command.poll() is None:
            if runs_program(command.pid):
                self.edit(self.path)
                self.was_in_time = command.poll() is None
                if self.autosaves:
                    keep_saving(self.path, command)
                return
            time.sleep(POLL_INTERVAL_S)


def search(user: User, seeds: int, meanwhile: Meanwhile | None = None) -> tuple[Done, object]:
    """Returns the command, and the part of its result that must repeat."""
    options = f"--json --jobs 1 --seeds 1-{seeds} {user.arguments}"
    if user.case.is_a("run"):
        done = user.run(f"gyre run {options}", meanwhile=meanwhile)
        results = [done.json]
    else:
        out = user.scratch / "edited.jsonl"
        out.write_text("")
        done = user.run(f"gyre sweep --out {shlex.quote(str(out))} {options}", meanwhile=meanwhile)
        results = [json.loads(line) for line in out.read_text().splitlines()]
    return done, (done.status, [[result.get(field) for field in ("valid", "grade", "digest")] for result in results])


def edit_during_search(user: User) -> None:
    user.checkout.plant("none")
    user.checkout.write("app/todo.md", "No program reads this file.\n")
    name, edit = edit_of(user)
    path = user.checkout.project / name
    for seeds in SEED_COUNTS:
        done, quiet = search(user, seeds)
        user.require(law_book.command_works, done, (0, 2))
        editor = Editor(path, edit, autosaves=user.case["edit"] == "save")
        with restoring(path):
            done, edited = search(user, seeds, editor)
        if editor.was_in_time:
            break
    else:
        raise Skipped("every search ended before the edit")
    show = f"{done.text}\nundisturbed: {quiet}\nwith an edit of {name}: {edited}"
    if user.case["edit"].startswith("break-"):
        user.check(law_book.broken_file_is_not_a_failure, quiet, edited, done, name, show=show)
    else:
        user.check(law_book.unrelated_edit_changes_nothing, quiet, edited, show=show)
