"""A simulated user, who runs commands in a checkout, pastes printed commands, and records violations of the laws."""

from __future__ import annotations

import json
import random
import re
import shlex
import textwrap
from pathlib import Path

import configuration
import law_book
from checkouts import Checkout
from environments import Done, Json, Meanwhile, Shell

VERDICTS = (0, 1, 2)
# The commands to paste, with their acceptable statuses. `debug` and `serve` are interactive.
STATUSES = {"test": VERDICTS, "run": VERDICTS, "sweep": VERDICTS, "replay": VERDICTS, "check": VERDICTS, "shrink": (1,),
            "bisect": (0, 2), "diff": (1,), "explain": (0,), "journal": (0,), "save": (0,), "pack": (0,), "doc": (0,)}
# A command can start with variables. A name in backticks within a sentence is not a command to paste.
PRINTED = re.compile(rf"(?m)(?:^ +|: +)((?:\w+=\S+ )*gyre (?:{'|'.join(STATUSES)})\b[^`\n]*)")
PLACEHOLDER = re.compile(r"\b(FILE|DIR|PACK|CHECKOUT)\b")
CHEAP = ("explain", "diff", "journal", "doc")
PASTE_PROBABILITY = 0.15  # for the other commands
MAX_OUTPUT_LINES = 40


class Violated(Exception):
    """A law is violated, and the rest of the step depends on it."""


def printed_commands(done: Done) -> list[str]:
    lines = PRINTED.findall(done.text.replace("%0A", "\n"))  # GitHub's annotations escape newlines
    return [line for line in dict.fromkeys(lines) if not PLACEHOLDER.search(line)]


def verb_of(line: str) -> str:
    return line.partition("gyre ")[2].split()[0]


def with_options(line: str, options: str) -> str:
    start = f"gyre {verb_of(line)}"
    return line.replace(start, f"{start} {options}", 1)


def shortened(line: str) -> str:
    """Limits the search that a printed command starts."""
    verb = verb_of(line)
    if verb in ("sweep", "shrink", "bisect") or verb == "run" and "--seed " not in line:
        return with_options(re.sub(r" --time-budget \S+", "", line), "--time-budget 0.05")
    if verb in ("save", "replay") and "--nearby" not in line:
        return with_options(line, "--nearby 1")
    return line


def excerpt(text: str) -> str:
    lines, half = text.splitlines(), MAX_OUTPUT_LINES // 2
    return "\n".join(lines if len(lines) <= MAX_OUTPUT_LINES else [*lines[:half], "...", *lines[-half:]])


class User:
    def __init__(self, checkout: Checkout, shell: Shell, scratch: Path) -> None:
        self.case, self.checkout, self.shell, self.scratch = checkout.case, checkout, shell, scratch
        self.checkouts = [checkout]
        self.history: list[Done] = []
        self.step = ""
        self.violations: dict[str, str] = {}  # the first report for each law
        self.exercised: set[str] = set()  # laws and steps
        self.dice = random.Random(self.case.seed)
        self.pasted: set[str] = set()
        # The run that the first command found.
        self.found: Json = {}
        # The run directory, seed file or pack that the next step takes, and its result.
        self.subject = ""
        self.result: Json = {}
        self.has_packed_files = False

    @property
    def store_option(self) -> str:
        return "" if self.case["store"] == "store" else f"--store {shlex.quote(self.case['store'])}"

    @property
    def arguments(self) -> str:
        return f"{self.store_option} {configuration.arguments(self.case, self.checkout.cwd)}".lstrip()

    def read(self, run: str) -> Json:
        """The record of a run directory or a seed file."""
        path = self.checkout.cwd / run
        return dict(json.loads((path / "run.json" if path.is_dir() else path).read_text()))

    def clone(self) -> Checkout:
        self.checkouts.append(self.checkout.clone(self.scratch / f"home/code/clone-{len(self.checkouts)}"))
        return self.checkouts[-1]

    def files(self) -> dict[Path, tuple[int, ...]]:
        return {path: state for checkout in self.checkouts for path, state in checkout.state().items()}

    def check(self, law: law_book.Law, *facts: object, show: str = "") -> bool:
        """A violation is reported with `show`, or with the output of the last command."""
        self.exercised.add(law.__name__)
        if law(*facts):
            return True
        lines, cwd = [], None
        for done in self.history:
            if done.cwd != cwd:
                cwd = done.cwd
                lines.append(f"$ cd {shlex.quote(str(cwd))}")
            lines.append(f"$ {done.line}  # status {done.status}")
        lines.append(textwrap.indent(excerpt(show or self.history[-1].text), "| "))
        details = textwrap.indent("\n".join(lines), "    ")
        self.violations.setdefault(law.__name__, f"{law.__name__} in the step {self.step}: {law.__doc__}\n{details}")
        return False

    def require(self, law: law_book.Law, *facts: object) -> None:
        if not self.check(law, *facts):
            raise Violated

    def run(self, line: str, cwd: Path | None = None, meanwhile: Meanwhile | None = None) -> Done:
        """Runs a command, and checks the laws that hold for every command. `meanwhile` may edit the project."""
        before = self.files()
        done = self.shell.run(line, cwd or self.checkout.cwd, meanwhile)
        self.history.append(done)
        if not meanwhile:
            changed = sorted({str(path) for path, _ in before.items() ^ self.files().items()})
            self.check(law_book.project_is_unchanged, changed, show="\n".join(changed))
        for law in law_book.ALWAYS:
            self.check(law, done)
        if any(done.cwd == checkout.cwd for checkout in self.checkouts):
            roots = [root for checkout in self.checkouts for root in (checkout.top, checkout.link)]
            for printed in printed_commands(done):
                self.check(law_book.printed_paths_are_relative, printed, roots, show=printed)
        return done

    def expect(self, line: str, *statuses: int) -> Done:
        """Runs a command that must exit with one of the statuses."""
        done = self.run(line)
        self.require(law_book.command_works, done, statuses)
        return done

    def paste_from(self, source: Done, *verbs: str) -> None:
        """Pastes the cheap commands in an output. Then pastes those with one of the verbs, or at most one at random."""
        lines = [line for line in printed_commands(source) if line not in self.pasted or verb_of(line) in verbs]
        cheap = [line for line in lines if verb_of(line) in CHEAP]
        costly = [line for line in lines if line not in cheap and self.dice.random() < PASTE_PROBABILITY]
        # The costly commands come last, because they can move store/latest.
        chosen = [line for line in lines if verb_of(line) in verbs] or self.dice.sample(costly, min(1, len(costly)))
        for line in cheap + chosen:
            self.pasted.add(line)
            for command in re.split(r"; (?=gyre )", line):
                pasted = self.run(shortened(command), source.cwd)
                self.check(law_book.printed_command_works, pasted, STATUSES[verb_of(command)])
