#!/usr/bin/env python3
"""Follows the guide: runs each command of each chapter, in order, and compares what it prints.

A chapter is a folder with a README.md and its programs. The test copies it, and works there with gyre on PATH.

- A block marked `console` has commands, after `$ `, and below each what it prints. `...` at the end of a line stands for
  its rest, and a line with `...` alone for any number of lines. Wall-clock times, digests and the names of stored runs
  differ from run to run. A run that an earlier command stored may be named in a later one.
- A block marked `python`, `go` and so on quotes a program of the chapter; how far it is indented does not matter.
- A picture (`.svg`) must be what the commands leave under its name.

`guide_test.py --write [CHAPTER]...` brings the printed outputs up to date; what `...` left out stays out.
`guide_test.py --list` names the chapters.
"""
import difflib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
import unittest

HERE = os.path.dirname(os.path.abspath(__file__))
GYRE = os.path.abspath(os.environ.get("GYRE", os.path.join(HERE, "../../build/gyre")))
BUILT = os.path.join(os.path.abspath(os.environ.get("GYRE_BUILD", os.path.dirname(GYRE))), "tests/nodes")

BLOCK = re.compile(r"^```(\w+)\n(.*?)^```$", re.S | re.M)
STORED = r"store/[\w-]+/\d{8}T\d{6}-\d+-\w{6}"
# What two runs of a command print differently.
VARIES = re.compile("|".join([STORED, r"in [\d.]+ m?s, [\d.]+x real time", r"\b[0-9a-f]{32}\b"]))


def pattern(line):
    """A regular expression for what an expected line stands for."""
    whole = line.endswith("...")
    text = line[:-3] if whole else line
    parts, end = [], 0
    for varying in VARIES.finditer(text):
        parts += [re.escape(text[end:varying.start()]), f"(?:{VARIES.pattern})"]
        end = varying.end()
    return re.compile("".join(parts) + re.escape(text[end:]) + (".*" if whole else ""))


def first_difference(expected, printed):
    """The first expected line that was not printed where it must be; None if there is none."""
    at, skips = 0, False
    for line in expected:
        if line.strip() == "...":
            skips = True
            continue
        matches = pattern(line)
        while skips and at < len(printed) and not matches.fullmatch(printed[at]):
            at += 1
        if at == len(printed) or not matches.fullmatch(printed[at]):
            return line
        at, skips = at + 1, False
    return None if skips or at == len(printed) else f"(nothing more, but then: {printed[at]})"


def brought_up_to_date(expected, printed):
    """The lines that were printed, with as much left out as in the expected ones."""
    if not any(line.strip() == "..." for line in expected):
        return printed
    lines, at = [], 0
    for line in expected:
        if line.strip() != "...":
            near = difflib.get_close_matches(line, printed[at:], n=1, cutoff=0.3)
            if not near:
                continue
            at = printed.index(near[0], at) + 1
            line = near[0][:len(line) - 3] + "..." if line.endswith("...") else near[0]
        lines.append(line)
    return lines


def pictures(folder):
    """The content of each picture in a folder."""
    found = {}
    for name in os.listdir(folder):
        if name.endswith(".svg"):
            with open(os.path.join(folder, name), encoding="utf-8") as file:
                found[name] = file.read()
    return found


class Chapter:
    def __init__(self, name):
        self.name = name
        self.path = os.path.join(HERE, name, "README.md")
        with open(self.path, encoding="utf-8") as file:
            self.text = file.read()
        self.scratch = tempfile.mkdtemp(prefix="guide-")
        self.folder = os.path.join(self.scratch, name)
        shutil.copytree(os.path.join(HERE, name), self.folder)
        self.pictures = pictures(self.folder)
        for picture in self.pictures:
            os.remove(os.path.join(self.folder, picture))
        self.stored = {}  # As the chapter names a run -> as it is named here.
        self.faults = []

    def programs(self):
        for folder, _, names in os.walk(self.folder):
            for name in names:
                if name != "README.md":
                    with open(os.path.join(folder, name), encoding="utf-8") as file:
                        yield file.read()

    def run(self, command):
        for named, real in self.stored.items():
            command = command.replace(named, real)
        path = ":".join([os.path.dirname(GYRE), BUILT, "/usr/bin", os.environ["PATH"]])  # Debian's interpreters
        environment = {**os.environ, "PATH": path, "COLUMNS": "120",
                       "GYRE_IMAGES": os.path.join(self.scratch, "images")}
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, env=environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                              timeout=600, check=False)
        return done.stdout.replace(self.folder, f"/home/me/{self.name}").splitlines()

    def follow_console(self, text):
        """Runs the commands of a block, and returns the block as it would be now."""
        now = []
        for part in re.split(r"^(?=\$ )", text, flags=re.M)[1:]:
            command, *expected = part.splitlines()
            while command.endswith("\\"):
                command += "\n" + expected.pop(0)
            printed = self.run(command[2:])
            for named, real in zip(re.findall(STORED, "\n".join(expected)), re.findall(STORED, "\n".join(printed))):
                self.stored[named] = real
            for named, real in self.stored.items():  # The chapter's names stay.
                printed = [line.replace(real, named) for line in printed]
            different = first_difference(expected, printed)
            if different is not None:
                self.faults.append(f"{command}\nis said to print\n  {different}\nIt prints\n" +
                                   textwrap.indent("\n".join(printed), "  "))
                expected = brought_up_to_date(expected, printed)
            now += [command, *expected]
        return "\n".join(now) + "\n"

    def follow(self):
        """Returns the chapter's text as it should be."""
        programs = [re.sub(r"^ +", "", program, flags=re.M) for program in self.programs()]

        def follow_block(block):
            kind, text = block.groups()
            if kind == "console":
                return f"```console\n{self.follow_console(text)}```"
            if not any(re.sub(r"^ +", "", text, flags=re.M) in program for program in programs):
                self.faults.append("No program of the chapter has these lines:\n" + text)
            return block.group()

        text = BLOCK.sub(follow_block, self.text)
        before, self.pictures = self.pictures, pictures(self.folder)
        for picture in sorted(before.keys() | self.pictures.keys()):
            if before.get(picture) != self.pictures.get(picture):
                self.faults.append(f"The picture {picture} is not what the commands make.")
        return text


def chapters():
    return sorted(name for name in os.listdir(HERE) if re.match(r"\d\d-", name))


class GuideTest(unittest.TestCase):
    """Has one test for each chapter."""


def test_of(name):
    def test(self):
        chapter = Chapter(name)
        self.addCleanup(shutil.rmtree, chapter.scratch)
        for server in re.findall(r"workloads/adapters/install (\w+)", chapter.text):
            if not shutil.which(server):
                self.skipTest(f"SKIPPED: {server} is not installed: workloads/adapters/install {server}")
        if "busybox-static" in chapter.text and not os.path.exists("/bin/busybox"):
            self.skipTest("SKIPPED: busybox is not installed: tools/install-packages busybox-static")
        if "golang-go" in chapter.text and not shutil.which("go"):
            self.skipTest("SKIPPED: go is not installed: tools/install-packages golang-go")
        chapter.follow()
        if chapter.faults:
            self.fail("\n\n".join(["", *chapter.faults]))
    return test


for chapter_name in chapters():
    setattr(GuideTest, "test_" + chapter_name.replace("-", "_"), test_of(chapter_name))


def write(names):
    for name in names or chapters():
        chapter = Chapter(name)
        text = chapter.follow()
        with open(chapter.path, "w", encoding="utf-8") as file:
            file.write(text)
        for picture, content in chapter.pictures.items():
            with open(os.path.join(HERE, name, picture), "w", encoding="utf-8") as file:
                file.write(content)
        shutil.rmtree(chapter.scratch)
        print(f"{name}: {len(chapter.faults)} corrected" if chapter.faults else f"{name}: nothing to correct")


if __name__ == "__main__":
    if sys.argv[1:2] == ["--write"]:
        write(sys.argv[2:])
    elif sys.argv[1:2] == ["--list"]:
        print(*chapters())
    else:
        unittest.main()
