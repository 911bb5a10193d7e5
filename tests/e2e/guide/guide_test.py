#!/usr/bin/env python3
"""Runs the commands of the README, the guides, the tutorial and the skill, and compares their output with the page.

usage: guide_test.py [--as-user] [TEST...]   run the tests; --as-user drops root first
       guide_test.py --write [PAGE...]       regenerate outputs and pictures, as GYRE_UPDATE_GOLDEN=1 does
       guide_test.py --list                  print the names of the pages

Each page runs in a copy of its directory, with gyre on PATH.

- A `console` block has commands after `$ `, each followed by its output.
- Lines after `(gdb) ` in that output are typed into the gdb that the command starts, and are always shown.
- `sh` and `text` blocks are not checked. A block in any other language must quote a file of the directory.
- An `.svg` file must match the file of that name that the commands create.
- `<!-- setup: COMMAND -->` runs a command that the page does not show.
- `<!-- needs: PROGRAM PACKAGE -->` skips the rest of the page if PROGRAM is not installed.
- `<!-- test: RULES; RULES -->` directly above a `console` block has the rules of each command:

    exit=1    the expected exit status, 0 by default; --write never changes it
    varies    the output depends on the machine or the date, so only the status and the anchors are checked
    quick     the command shrinks, or runs variants; unless it writes the page, the test adds a small limit
    all, none show the whole output, or no output
    ANCHOR    show that line: top, end, verdict, or /REGEX/ for the first match
    ANCHOR+2  also show the next 2 lines, not counting blank and wrapped lines
    ANCHOR+2p also show the rest of 2 paragraphs, counting the anchor's own
    summary   show the paragraph that has the digest

A command without an anchor shows its whole output. Anchor on position, or on a token such as an anomaly name. Never
anchor on one of gyre's sentences: --write must still work after they are reworded.
"""
import difflib
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
GYRE = pathlib.Path(os.path.abspath(os.environ.get("GYRE", ROOT / "build/gyre")))
WRITE = bool(os.environ.get("GYRE_UPDATE_GOLDEN"))
COLUMNS = 80

PAGES = {"readme": ROOT / "README.md", "skill": ROOT / "tools/skills/gyre/SKILL.md",
         **{path.parent.name: path for part in ("guides", "tutorial")
            for path in sorted((ROOT / "docs" / part).glob("*/README.md"))}}

PART = re.compile(r"^<!-- (?P<directive>setup|needs): (?P<argument>.*?) -->$"
                  r"|^(?P<head>(?:<!-- test: (?P<rules>[^\n]*) -->\n)?```(?P<language>\w+)\n)(?P<body>.*?)^```$",
                  re.S | re.M)
STORED = re.compile(r"store/([\w-]+)/\d{8}T\d{6}-(\d+)-\w{6}")
DIGEST = r"\b[0-9a-f]{32}\b"
# Parts of the output that differ between two runs of one command. Digests depend on the version of Python.
# Addresses depend on the compiler, and gdb's frame numbers on the debug information of the C library.
# The line with the speedup, such as "16.5x", also has the wall-clock time.
VARIES = re.compile("|".join([r"^.*\b\d[\d.,]*x\b.*$", STORED.pattern, DIGEST, r"\b0x[0-9a-f]{6,}\b|^#\d+ "]), re.M)
WORD = re.compile(r"\S*\d (?:[mµn]?s|[kMG]?B)\b\S*|\S+")  # gyre keeps a number and its unit on one line.
ANCHORS = {"top": r"\S", "verdict": r"^(VALID|INVALID|UNKNOWN)\b"}


def is_wrapped(lines, at):
    """Whether line `at` continues in the next one, because the next word of its sentence did not fit."""
    following = WORD.findall(lines[at + 1]) if at + 1 < len(lines) else []
    line = lines[at].rstrip()
    return bool(following) and not line.endswith((".", "}")) and (
        len(line) <= COLUMNS <= len(line) + 1 + len(following[0]))


def paragraph_end(lines, at):
    while at + 1 < len(lines) and lines[at + 1].strip():
        at += 1
    return at


def select(rule, lines):
    """The indexes of the lines that a rule shows. Raises LookupError if its anchor is missing."""
    anchor, count, paragraphs = re.fullmatch(r"(/.*/|\w+)(?:\+(\d+)(p)?)?", rule).groups()
    pattern = anchor[1:-1] if anchor[0] == "/" else {**ANCHORS, "end": r"\S", "summary": DIGEST}[anchor]
    matches = [at for at, line in enumerate(lines) if re.search(pattern, line)]
    if not matches:
        raise LookupError(rule)
    first = last = matches[-1 if anchor == "end" else 0]
    while first > 0 and lines[first - 1].strip() and (anchor == "summary" or is_wrapped(lines, first - 1)):
        first -= 1
    by_paragraph = paragraphs or anchor == "summary"
    for step in range(int(count or 1) if by_paragraph else int(count or 0) + 1):
        if step > 0:
            last = next((at for at in range(last + 1, len(lines)) if lines[at].strip()), last)
        if by_paragraph:
            last = paragraph_end(lines, last)
        while is_wrapped(lines, last):
            last += 1
    return range(first, last + 1)


def excerpt(rules, lines):
    """The lines that the rules show, with `...` for gaps and for the rest of a paragraph that is cut short."""
    if "none" in rules:
        return []
    if not rules or "all" in rules:
        return lines
    typed = {at for at, line in enumerate(lines) if line.startswith("(gdb) ")}
    indexes = sorted({at for rule in rules for at in select(rule, lines)} | typed)
    shown = []
    for previous, at in zip([indexes[0], *indexes], indexes):
        gap = lines[previous + 1:at]
        shown += ["..."] if any(gap) else gap
        shown.append(lines[at])
    return shown + ["..."] * (paragraph_end(lines, indexes[-1]) > indexes[-1])


def comparable(lines):
    """The text without what may differ between two runs, and without line breaks."""
    return " ".join(VARIES.sub("*", "\n".join(lines)).split())


def unindented(text):
    return re.sub(r"^ +", "", text, flags=re.M)


class Page:
    def __init__(self, name, scratch):
        self.path = PAGES[name]
        self.text = self.path.read_text(encoding="utf-8")
        self.scratch = pathlib.Path(scratch)
        self.directory = self.scratch / name
        if name in ("readme", "skill"):
            self.directory.mkdir()
        else:
            shutil.copytree(self.path.parent, self.directory, ignore=shutil.ignore_patterns("store", "__pycache__"))
            (self.directory / "README.md").unlink()
        self.programs = [unindented(path.read_text(encoding="utf-8", errors="replace"))
                         for path in self.directory.rglob("*") if path.is_file()]
        self.old_pictures = self.pictures()
        for picture in self.old_pictures:
            (self.directory / picture).unlink()
        # The stored runs that commands name, by workload and seed.
        self.named_runs = {run.groups(): run.group() for command in re.findall(r"^\$ .*", self.text, re.M)
                           for run in STORED.finditer(command)}
        self.errors = []  # Problems that need an edit of the page.
        self.outdated = []  # Differences that --write fixes.
        self.missing = None  # The reason why the rest of the page is skipped.

    def pictures(self):
        return {path.name: path.read_text(encoding="utf-8") for path in self.directory.glob("*.svg")}

    def stored_runs(self):
        """Maps the page's name of each stored run to its name in this test."""
        return {name: str(path.relative_to(self.directory)) for (workload, seed), name in self.named_runs.items()
                for path in sorted(self.directory.glob(f"store/{workload}/*T*-{seed}-*"))[:1]}

    def run(self, command):
        """Returns the exit status, and the output as the page would show it."""
        for name, real in self.stored_runs().items():
            command = command.replace(name, real)
        # Only Debian's programs, since another Python would give other runs.
        environment = {**os.environ, "PATH": f"{GYRE.parent}:/usr/local/bin:/usr/bin:/bin", "COLUMNS": str(COLUMNS),
                       "DOCS": str(ROOT / "docs"), "GYRE_IMAGES": str(self.scratch / "images")}
        environment.pop("GYRE_UPDATE_GOLDEN", None)
        if self.directory.name == "testcontainers":  # It needs a newer Node.js than Debian's.
            environment["GYRE_BUILD"] = os.environ.get("GYRE_BUILD", str(ROOT / "build"))
            environment["PATH"] = f"{environment['GYRE_BUILD']}/docker-clients/bin:{environment['PATH']}"
        done = subprocess.run(["bash", "-c", command], cwd=self.directory, env=environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                              timeout=600, check=False)
        output = done.stdout.replace(str(self.scratch), "/home/me")
        # These lines depend on the machine's load.
        output = re.sub(r"(?m)^(gyre: Starting the cluster took [^.]*\.[^.]*\.|progress: .*)\n", "", output)
        for name, real in self.stored_runs().items():
            output = output.replace(real, name)
        return done.returncode, [line.rstrip() for line in output.rstrip().splitlines()]

    def check_command(self, command, rules, expected):
        """Runs a command, and returns the lines that the page should show below it."""
        words = re.findall(r"/.*?/(?:\+\w+)?(?=\s|$)|\S+", rules)
        wanted = next((int(word[5:]) for word in words if word.startswith("exit=")), 0)
        typed = [line for line in expected if line.startswith("(gdb) ")]
        script = [word for line in typed for word in ("-ex", f"echo {line}\\n", "-ex", line[6:])]
        if "quick" in words and not WRITE:
            # A busy machine may not reach the failing seed within the template's time budget.
            is_sweep = not command.startswith(("gyre replay", "gyre bisect"))
            options, dashes, arguments = command.partition(" -- ")
            command = f"{options} {'--shrink-budget 0.1 --time-budget 500' if is_sweep else '--nearby 2'}{dashes}{arguments}"
        if command == "gyre shrink":
            command += " --time-budget 500"  # A busy machine may not finish within the default.
        status, printed = self.run(f"{command} -- -batch {shlex.join(script)}" if typed else command)
        whole = textwrap.indent("\n".join(printed), "  ")
        if status != wanted:
            self.errors.append(f"$ {command}\nexits with {status} instead of {wanted}:\n{whole}")
            return expected
        try:
            shown = excerpt([word for word in words if word not in ("quick", "varies") and not word.startswith("exit=")], printed)
        except LookupError as rule:
            self.errors.append(f"$ {command}\nprints no line for {rule}:\n{whole}")
            return expected
        if "varies" in words:
            # A different seed or time alone is not worth a change of the page.
            return expected if len({re.sub(r"[\d.]+", "", comparable(x)) for x in (expected, shown)}) == 1 else shown
        if comparable(shown) != comparable(expected):
            difference = "\n".join(difflib.unified_diff(expected, shown, "page", "output", lineterm=""))
            self.outdated.append(f"$ {command}\n{difference}")
        elif len(shown) == len(expected):
            return expected
        return shown

    def check_console(self, body, rules):
        parts = re.split(r"^(?=\$ )", body, flags=re.M)[1:]
        rules = rules.split(";") if rules else [""] * len(parts)
        if len(rules) != len(parts):
            self.errors.append(f"This block has {len(parts)} commands, but rules for {len(rules)}:\n{body}")
            return body
        lines = []
        for part, rules_of_command in zip(parts, rules):
            command, *expected = part.splitlines()
            while command.endswith("\\"):
                command += "\n" + expected.pop(0)
            lines += [command, *self.check_command(command[2:], rules_of_command, expected)]
        return "\n".join(lines) + "\n"

    def check_part(self, part):
        if self.missing:
            pass
        elif part["directive"] == "needs":
            program, package = part["argument"].split()
            if not shutil.which(program, path="/usr/local/bin:/usr/bin:/bin"):
                self.missing = f"SKIPPED: {program} is not installed: tools/install-packages {package}"
        elif part["directive"] == "setup":
            self.check_command(part["argument"], "none", [])
        elif part["language"] == "console":
            return f"{part['head']}{self.check_console(part['body'], part['rules'])}```"
        elif part["language"] not in ("sh", "text"):
            created = [path.read_text(encoding="utf-8") for path in self.directory.rglob("*") if path.suffix in (".py", ".toml")]  # as by `gyre new`
            if not any(unindented(part["body"]) in program for program in [*self.programs, *map(unindented, created)]):
                self.errors.append("No file of the page's directory has these lines:\n" + part["body"])
        return part.group()

    def check(self, write):
        """Runs the page, and returns its problems. With `write`, it first fixes those that it can."""
        text = PART.sub(self.check_part, self.text)
        pictures = self.pictures()
        for name in sorted(self.old_pictures.keys() | pictures.keys()):
            if name not in pictures:
                self.errors.append(f"No command creates the picture {name}.")
            elif self.old_pictures.get(name) != pictures[name]:
                self.outdated.append(f"The commands draw a different {name}.")
        if not write:
            return self.errors + self.outdated + ["Update: tests/e2e/guide/guide_test.py --write"] * bool(self.outdated)
        self.path.write_text(text, encoding="utf-8")
        for name, content in pictures.items():
            (self.path.parent / name).write_text(content, encoding="utf-8")
        return self.errors


class ExcerptTest(unittest.TestCase):
    LONG = "  lost: " + "word " * 13 + "word"
    OUTPUT = ["Seed 1", "", "INVALID  echo", "", "First:", LONG, "    continues.", "  other", "", "  count 5",
              "  digest " + "0" * 32, "", "Next"]

    def test_rules(self):
        for rules, shown in [
            ("", self.OUTPUT),
            ("none", []),
            ("verdict", ["INVALID  echo"]),
            ("top end", ["Seed 1", "...", "Next"]),
            ("verdict+2", [*self.OUTPUT[2:7], "..."]),
            ("verdict+2p", self.OUTPUT[2:8]),
            ("/continues/", [self.LONG, "    continues.", "..."]),
            ("summary end", self.OUTPUT[9:]),
        ]:
            with self.subTest(rules):
                self.assertEqual(excerpt(rules.split(), self.OUTPUT), shown)

    def test_write_does_not_hide_a_changed_result(self):
        with tempfile.TemporaryDirectory() as scratch:
            page = Page("readme", scratch)
            self.assertEqual(page.check_command("echo VALID", "verdict", ["old"]), ["VALID"])
            self.assertEqual((len(page.outdated), len(page.errors)), (1, 0))
            self.assertEqual(page.check_command("echo VALID", "exit=1 verdict", ["old"]), ["old"])
            self.assertEqual(page.check_command("echo VALID", "/lost/", ["old"]), ["old"])
            self.assertEqual((len(page.outdated), len(page.errors)), (1, 2))


class GuideTest(unittest.TestCase):
    """Has one test for each page."""


def name_of_test(page):
    return "test_" + page.replace("-", "_")


def test_of(name):
    def test(self):
        with tempfile.TemporaryDirectory(prefix="guide-") as scratch:
            page = Page(name, scratch)
            problems = page.check(WRITE)
        if problems:
            self.fail("\n\n".join(["", *problems]))
        if page.missing:
            self.skipTest(page.missing)
    return test


for page_name in PAGES:
    setattr(GuideTest, name_of_test(page_name), test_of(page_name))


if __name__ == "__main__":
    arguments = sys.argv[1:]
    if arguments[:1] == ["--list"]:
        print(*PAGES)
        sys.exit()
    if arguments[:1] == ["--as-user"]:
        del arguments[0]
        if not WRITE:  # The other user could not write the pages.
            os.execv(ROOT / "tests/as-user", ["as-user", "python3", __file__, *arguments])
    if arguments[:1] == ["--write"]:
        WRITE = True
        arguments = [f"GuideTest.{name_of_test(name)}" for name in arguments[1:] or PAGES]
    unittest.main(argv=[sys.argv[0], *arguments], verbosity=2)
