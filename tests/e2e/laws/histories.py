#!/usr/bin/env python3
"""Draws git histories from seeds, and checks that a bisection never names a wrong commit (docs/internals/testing.md).

GYRE is the program under test (default: build/gyre). Exits with 1 after a violation.
"""

from __future__ import annotations

import argparse
import collections
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from history_projects import PROJECTS, State
from laws import seed_list

GYRE = Path(os.environ.get("GYRE", "build/gyre")).absolute()
SEED_FILE = "seeds/cut.json"
# The second event of a pair always comes after the first.
PAIRS = [("syntax error", "its repair"), ("hiding bug", "its fix")]
QUICK = "--nearby 2 --jobs 1"


class Commit(NamedTuple):
    state: State
    parents: list[str]

    @property
    def can_run(self) -> bool:
        return not any(first in self.state and second not in self.state for first, second in PAIRS)


def draw_events(draw: random.Random) -> list[str]:
    second_bug = draw.choice([PAIRS[1], ("late bug",)])
    events = ["bug", "test", "check", "seed file", "rename", *PAIRS[0], *second_bug]
    events += [f"edit {number}" for number in range(draw.randrange(2, 12))]
    draw.shuffle(events)
    for first, second in PAIRS:
        if first in events:
            places = sorted([events.index(first), events.index(second)])
            # Most broken builds are repaired soon.
            if draw.random() < 0.7:
                events.insert(places[0] + 1, events.pop(places[1]))
                places[1] = places[0] + 1
            events[places[0]], events[places[1]] = first, second
    return events


class History:
    def __init__(self, seed: int, root: Path) -> None:
        self.draw = random.Random(seed)
        self.kind = sorted(PROJECTS)[seed % len(PROJECTS)]
        self.events = draw_events(self.draw)
        self.root = root
        self.commits: dict[str, Commit] = {}
        self.log = ""
        self.seed_text = ""

    def sh(self, line: str, *statuses: int) -> str:
        env = {"PATH": f"{GYRE.parent}:/usr/bin:/bin", "HOME": str(self.root.parent), "GIT_CONFIG_NOSYSTEM": "1", "GIT_OPTIONAL_LOCKS": "0",
               **{f"GIT_{role}_{name}": "test" for role in ("AUTHOR", "COMMITTER") for name in ("NAME", "EMAIL")}}
        done = subprocess.run(["sh", "-c", line], cwd=self.root, env=env, text=True, check=False, timeout=900,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if "gyre" in line or done.returncode not in (statuses or (0,)):
            self.log += f"$ {line}\n{done.stdout}"
        if done.returncode not in (statuses or (0,)):
            raise AssertionError(f"status {done.returncode}")
        return done.stdout.strip()

    def write(self, state: State) -> None:
        self.sh("git ls-files -z --cached --others --exclude-standard | xargs -0 rm -f")
        files = {".gitignore": "/store\n/built\n", **PROJECTS[self.kind].files(state)}
        for name, text in {**files, **({SEED_FILE: self.seed_text} if "seed file" in state else {})}.items():
            (self.root / name).parent.mkdir(exist_ok=True)
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)

    def commit(self, subject: str, parents: list[str]) -> str:
        state = frozenset({subject}).union(*(self.commits[parent].state for parent in parents))
        self.write(state)
        options = "".join(f" -p {parent}" for parent in parents)
        commit = self.sh(f"git add -A && git commit-tree -m '{subject}'{options} $(git write-tree)")
        self.commits[commit] = Commit(state, parents)
        return commit

    def save_failure(self) -> None:
        # The seed file has only names that the history has too.
        is_renamed = self.events.index("rename") < max(self.events.index("seed file"), self.events.index("test"))
        state = frozenset({"bug", "test", "check", *(["rename"] if is_renamed else [])})
        self.write(state)
        self.sh(PROJECTS[self.kind].failing_command(state), 1)
        self.sh(f"gyre save store/latest {SEED_FILE} --nearby 0")
        self.seed_text = (self.root / SEED_FILE).read_text()

    def create(self) -> None:
        self.root.mkdir()
        self.sh("git init -qb main")
        self.save_failure()
        fork, merge = sorted(self.draw.sample(range(len(self.events)), 2))
        main = side = self.commit("start", [])
        for number, event in enumerate(self.events):
            side = main if number == fork else side
            is_on_side = fork <= number <= merge and self.draw.random() < 0.5
            # A repair belongs to the branch of its problem.
            for first, second in PAIRS:
                if event == second and fork <= number <= merge:
                    is_on_side = first not in self.commits[main].state
            side, main = (self.commit(event, [side]), main) if is_on_side else (side, self.commit(event, [main]))
            if number == merge and not self.commits[side].state <= self.commits[main].state:
                main = self.commit("merge", [main, side])
        self.sh(f"git reset -q --hard {main}")

    def culprit(self) -> str:
        return next(commit for commit, (state, _) in self.commits.items() if "bug" in state)

    def check_commits(self) -> str:
        """Returns the kind of answer."""
        culprit = self.culprit()
        guess = self.draw.choice(["", "", f"{self.draw.choice(list(self.commits)[:-1])}..HEAD"])
        before = self.sh("git status --porcelain --ignored; git rev-parse HEAD; md5sum .git/index")
        found = json.loads(self.sh(f"gyre bisect {SEED_FILE} --commits {guess} {QUICK} --json", 0, 2).splitlines()[-1])
        assert before == self.sh("git status --porcelain --ignored; git rev-parse HEAD; md5sum .git/index"), "the checkout changed"
        assert culprit in [found["bad"]["commit"], *found["suspects"]], f"the answer lacks {culprit}"
        if all(self.commits[commit].can_run for commit in [culprit, *self.commits[culprit].parents]):
            assert found["answer"] == "commit", f"{culprit} and its parent can run, so it is the answer"
        return str(found["answer"])

    def check_git_bisect(self) -> None:
        start = next(iter(self.commits))
        printed = self.sh(f"git bisect start HEAD {start} && git bisect run gyre replay --bisect {QUICK} seeds/c*.json", 0, 2)
        named = re.search(r"(?m)^(\w+) is the first bad commit|could be any of:\n((?:\w{40}\n)+)", printed)
        assert named, "git has no answer"
        assert self.culprit() in (named[1] or named[2]).split(), f"git's answer lacks {self.culprit()}"


def check(seed: int, verbose: bool) -> str:
    scratch = Path(tempfile.mkdtemp(prefix="history-"))
    history = History(seed, scratch / "notes")
    try:
        history.create()
        answer = history.check_commits()
        history.check_git_bisect()
    except AssertionError as problem:
        answer = "violated"
        history.log += f"{history.sh('git log --graph --oneline main')}\nseed {seed} violates the law: {problem}\n"
    finally:
        shutil.rmtree(scratch, ignore_errors=True)
    print(f"seed {seed}: {answer} ({history.kind}, {len(history.commits)} commits)", flush=True)
    if verbose or answer == "violated":
        print(history.log, flush=True)
    return answer


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=seed_list, default=[1], help="such as 1-100 or 3,7")
    parser.add_argument("--verbose", action="store_true", help="print gyre's output")
    args = parser.parse_args()
    answers = collections.Counter(check(seed, args.verbose) for seed in args.seeds)
    print(f"{len(args.seeds)} histories:", ", ".join(f"{count} {answer}" for answer, count in sorted(answers.items())))
    return int("violated" in answers)


if __name__ == "__main__":
    sys.exit(main())
