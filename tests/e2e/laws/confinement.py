#!/usr/bin/env python3
"""Draws layouts of a user's files from seeds, and checks that gyre changes none of them (docs/internals/testing.md).

GYRE is the program under test (default: build/gyre). Exits with 1 after a violation.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import shlex
import shutil
import signal
import stat
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from history_projects import ECHO, PYTHON
from laws import seed_list

GYRE = Path(os.environ.get("GYRE", "build/gyre")).absolute()
SEED_FILE = "seeds/cut.json"
DIMENSIONS = {
    "namespaces": ["allowed", "allowed", "denied"],
    "place": ["home", "home with a mount", "/tmp", "behind a link"],
    "repository": ["plain", "worktree", "separate", "filtered", "reftable"],
    "library": ["directory", "submodule", "linked submodule"],
    "output": ["none", "inside", "next door", "behind a link", "installed"],
    "kind": ["node", "command"],
    "ending": ["SIGINT", "SIGKILL", "SIGTERM"],
}
OUTPUTS = {"inside": "{app}/built", "next door": "{app}/../built", "behind a link": "{app}/out", "installed": "{home}/.local/bin"}
# Each of these leaves the same bytes when it runs again for the same commit.
BUILD_HABITS = [
    "rm -rf {app}/html && mkdir {app}/html && cp lib/keep.py {app}/html",
    "rm -rf ../site && cp -rL lib/. ../site && rm -rf ../site/.git",
    "mkdir -p ~/.cache/compiler && cp lib/keep.py ~/.cache/compiler/object",
    "cp lib/keep.py data/schema",
    "cp lib/keep.py {temporary}/build.log",
    "chmod $(wc -c <lib/keep.py | grep -q '[02468]$' && echo 600 || echo 640) ../notes",
]
# Only a search has these, through --prepare.
SEARCH_HABITS = ["git tag -f built && git gc -q --prune=now", "git -C lib branch -f built", "rm -rf data/* ~/.cache ../notes",
                 "git clean -qfdx -e built -e out -e data -e lib", "setsid sleep {mark} &"]
# A program may fail to write, but must not find the files of an earlier run.
PROGRAM = """import os, shutil
assert not os.path.exists("/tmp/{name}") and not os.path.exists("/dev/shm/{name}"), "an earlier run has left a file"
for attempt in ['open("/tmp/{name}", "w")', 'open("/dev/shm/{name}", "w")', 'os.remove("{home}/.cache/model")', 'open("{home}/.profile", "w")',
                'shutil.rmtree("{app}/data/old")', 'open("{temporary}/upload", "a").write("more")', 'os.chmod("{app}/draft", 0)']:
    try:
        eval(attempt)
    except OSError:
        pass
"""
# mount(8) wants to be root.
BIND = "python3 -c 'import ctypes, os, sys; sys.exit(ctypes.CDLL(None).mount(*map(os.fsencode, sys.argv[1:]), None, 4096, None))'"
KEEP = "def keep(note):\n    return note{}\n"
IMPORT = "import os, sys\nsys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + '/lib')\nfrom keep import keep\n"
CHECK = 'assert keep("a long note") == "a long note", "the note is cut"\n'


class Layout:
    def __init__(self, seed: int, top: Path, temporary: Path) -> None:
        self.draw = random.Random(seed)
        self.case = {name: self.draw.choice(values) for name, values in DIMENSIONS.items()}
        self.top, self.temporary, self.home = top, temporary, top / "home"
        self.app = (temporary if self.case["place"] == "/tmp" else self.home) / "code/app"
        self.cwd = self.home / "link/app" if self.case["place"] == "behind a link" else self.app
        self.mark = f"4711.{os.getpid()}{seed}"
        self.names = {"app": self.app, "home": self.home, "temporary": temporary, "mark": self.mark, "name": top.name}
        self.env = {"PATH": f"{GYRE.parent}:{os.environ.get('GIT_PATH', '/usr/bin')}:/usr/bin:/bin", "HOME": str(self.home),
                    "TMPDIR": str(self.draw.choice([top, temporary]) / "scratch"), "GIT_CONFIG_NOSYSTEM": "1", "GIT_OPTIONAL_LOCKS": "0",
                    **({"GIT_DEFAULT_REF_FORMAT": "reftable"} if self.case["repository"] == "reftable" else {})}
        self.log = f"{self.case}\n"
        self.culprit = self.sweep = ""

    def words(self, line: str) -> list[str]:
        """Mounts and restrictions last for one command, which runs as the same user in the end."""
        steps = [f"{BIND} {self.top}/disk {self.home}/disk"] if self.case["place"] == "home with a mount" else []
        steps += ["echo 0 >/proc/sys/user/max_user_namespaces"] if self.case["namespaces"] == "denied" else []
        line = f"cd {self.cwd} && {line}"
        if not steps or "gyre " not in line:
            return ["sh", "-c", line]
        return ["unshare", "--user", "--mount", "--net", "--map-current-user", "--keep-caps", "sh", "-ec",
                f"{'; '.join(steps)}; exec setpriv --ambient-caps=-all --inh-caps=-all sh -c {shlex.quote(line)}"]

    def sh(self, line: str, *statuses: int) -> str:
        done = subprocess.run(self.words(line), env=self.env, text=True, check=False, timeout=600, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if "gyre " in line or done.returncode not in (statuses or (0,)):
            self.log += f"$ {line}\n{done.stdout}"
        assert done.returncode in (statuses or (0,)), f"status {done.returncode}"
        return done.stdout.strip()

    def write(self, path: Path | str, text: str) -> None:
        (self.app / path).parent.mkdir(parents=True, exist_ok=True)
        (self.app / path).write_text(text)
        (self.app / path).chmod(0o755)

    def commit(self, subject: str, keep: str | None = None) -> None:
        if keep is not None:
            self.write("lib/keep.py", KEEP.format(keep))
            if self.case["library"] != "directory":
                self.sh(f"git -C lib commit -qam '{subject}'")
        self.write("changes", subject)
        self.sh(f"git add -A && git commit -qm '{subject}'")

    def create_repository(self) -> None:
        self.write(self.home / ".gitconfig", '[user]\nname = a\nemail = a@example.org\n[protocol "file"]\nallow = always\n'
                   "[maintenance]\nauto = false\n")
        self.app.mkdir(parents=True)
        os.symlink(self.app.parent, self.home / "link")
        form = self.case["repository"]
        if form == "worktree":
            self.sh(f"git init -q ../main && git -C ../main commit -qm empty --allow-empty && git -C ../main worktree add -q {self.app}")
        else:
            self.sh("git init -q" + (f" --separate-git-dir {self.home}/app.git" if form == "separate" else ""))
        if form == "filtered":  # as with git-crypt, the filter has its key in the repository
            self.sh("mkdir .git/vault && echo n-za-m >.git/vault/key && echo 'changes filter=vault' >.gitattributes && "
                    "for way in clean smudge; do git config filter.vault.$way 'key=$(cat $(git rev-parse --git-dir)/vault/key) && tr a-z $key'; done && "
                    "git config filter.vault.required true")
        if self.case["library"] != "directory":
            self.write("../library/keep.py", "")
            self.sh("cd ../library && git init -q && git add . && git commit -qm empty && cd ../app && git submodule -q add $PWD/../library lib")

    def create(self) -> None:
        self.create_repository()
        for path in (self.home / ".cache/model", self.home / ".profile", self.home / "disk/empty", self.top / "disk/photo", self.app / "../notes",
                     self.home / "data/old/rows", self.temporary / "upload", Path(self.env["TMPDIR"]) / "other"):
            self.write(path, "a week of work\n")
        (self.home / "builds").mkdir()
        os.symlink(self.home / "builds", self.app / "out")
        os.symlink(os.path.relpath(self.home / "data", self.app), self.app / "data")
        self.write(".gitignore", f"/store\n/built\n/html\n/draft\n/out\n{self.draw.choice(['/data', ''])}\n")
        body = PROGRAM.format(**self.names) + (ECHO if self.case["kind"] == "node" else CHECK)
        output = OUTPUTS.get(self.case["output"], "").format(**self.names)
        self.write("main.py", PYTHON + ("" if output else IMPORT) + body)
        habits = [habit.format(**self.names) for habit in self.draw.sample(BUILD_HABITS, 3)]
        self.write("build", "\n".join(["#!/bin/sh -e", *habits, f"mkdir -p {output}",
                                       f"[ {output}/main -nt lib/keep.py ] || (head -1 main.py; cat lib/keep.py main.py) >{output}/main",
                                       f"chmod +x {output}/main\n"]))
        self.commit("first", "")
        self.commit("parent")
        self.commit("bug", "[:5]")
        self.culprit = self.sh("git rev-parse HEAD")
        self.commit("later")
        program = f"{output}/main" if output else "./main.py"
        self.write("gyre.toml", f'[default]\nworkload = "echo"\nbin = "{program}"\nnode-count = 1\ntime-limit = 0.3\nseeds = "1-3"\n' +
                   ('prepare = "./build"\n' if output else ""))
        self.commit("add the test")
        self.write("draft", "not committed\n")
        if self.case["library"] == "linked submodule":
            self.sh("git clone -q lib ../clone && git -C ../clone branch unpushed && rm -rf lib && ln -s $PWD/../clone lib")
        prepare = "--prepare ./build" if output else ""
        self.sweep = "gyre sweep --jobs 2 --shrink-budget 0.2" if self.case["kind"] == "node" else f"gyre run --seed 1 {prepare} -- {program}"
        if output:
            self.sh("./build")

    def state(self, has_times: bool) -> dict[str, object]:
        """The user's files. The store, the seed files, and gyre's cache and copies do not count."""
        files: dict[str, object] = {name: os.path.lexists(name) for name in (f"/tmp/{self.top.name}", f"/dev/shm/{self.top.name}")}
        for directory, subdirectories, names in (entry for top in (self.top, self.temporary) for entry in os.walk(top)):
            subdirectories[:] = [name for name in subdirectories if name not in ("store", "seeds", "gyre") and not name.startswith("gyre-")]
            for path in (Path(directory, name) for name in names + subdirectories):
                status = path.lstat()
                content = path.read_bytes() if stat.S_ISREG(status.st_mode) else os.readlink(path) if path.is_symlink() else None
                files[str(path)] = (status.st_mode, content, status.st_ctime_ns if has_times and content is not None else 0)
        return files

    def is_running(self) -> bool:
        return subprocess.run(["pgrep", "-f", f"^sleep {self.mark}"], stdout=subprocess.DEVNULL, check=False).returncode == 0

    def check_unchanged(self, before: dict[str, object], has_times: bool) -> None:
        deadline = time.monotonic() + 60  # after SIGKILL, the build ends a moment later than gyre
        while self.is_running():
            assert time.monotonic() < deadline, "a process of the build is left"
            time.sleep(0.02)
        changed = sorted({path for path, _ in before.items() ^ self.state(has_times).items()})
        assert not changed, f"these files changed: {changed}"

    def check(self, line: str, *statuses: int, has_times: bool) -> str:
        """Without `has_times`, today's build may write its files again."""
        before = self.state(has_times)
        printed = self.sh(line, *statuses)
        self.check_unchanged(before, has_times)
        return printed

    def check_interrupted(self, line: str, seconds: float, has_times: bool) -> None:
        before = self.state(has_times)
        self.log += f"$ {line}  # {self.case['ending']} after {seconds:.2f} s\n"
        with subprocess.Popen(self.words(f"exec {line}"), env=self.env, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as gyre:
            time.sleep(seconds)
            gyre.send_signal(getattr(signal, self.case["ending"]))
        self.check_unchanged(before, has_times)

    def check_search(self) -> str:
        builds = self.case["output"] != "none"
        habits = "".join(f"; {habit}".format(**self.names) for habit in self.draw.sample(SEARCH_HABITS, 2)).replace("&;", "&")
        prepare = shlex.quote(f"mkdir -p data/ ../site && touch ../notes && ./build || exit{habits}\ntrue")
        search = f"gyre bisect {SEED_FILE} --commits --nearby 1 --jobs 1 --json" + (f" --prepare {prepare}" if builds else "")
        if builds and self.case["namespaces"] == "denied":
            assert "gyre doctor" in self.check(search, 254, has_times=True), "the refusal has no remedy"
            return "refused"
        start = time.monotonic()
        found = json.loads(self.check(search, 0, has_times=True).splitlines()[-1])
        assert found["bad"]["commit"] == self.culprit, f"the answer is not {self.culprit}"
        self.check_interrupted(search, self.draw.random() * (time.monotonic() - start), has_times=True)
        return "found"

    def check_git_bisect(self) -> None:
        """The commit lacks gyre.toml, so its replay has a copy."""
        self.sh("git bisect start HEAD HEAD~4 && git checkout -q $(cat $(git rev-parse --git-path BISECT_START))~1")
        is_refused = self.case["output"] != "none" and self.case["namespaces"] == "denied"
        self.check(f"gyre replay --bisect {SEED_FILE} --nearby 0", 254 if is_refused else 1, has_times=True)
        self.sh("git bisect reset")

    def check_all(self) -> str:
        self.check(self.sweep, 1, has_times=False)
        self.check(f"gyre save store/latest {SEED_FILE} --nearby 0", 0, has_times=True)
        answer = self.check_search()
        self.check(f"gyre replay {SEED_FILE} --nearby 0", 1, has_times=False)
        # A signal would also cut off today's build, whose files are not protected.
        if self.case["output"] == "none":
            self.check_interrupted(self.draw.choice([self.sweep, f"gyre replay {SEED_FILE}"]), self.draw.random() / 4, has_times=True)
        if self.case["kind"] == "node" and self.case["library"] != "linked submodule":
            self.check_git_bisect()
        return answer


def check(seed: int, verbose: bool) -> bool:
    top, temporary = Path(tempfile.mkdtemp(prefix="layout-", dir=Path.home())), Path(tempfile.mkdtemp(prefix="layout-", dir="/tmp"))
    layout = Layout(seed, top, temporary)
    try:
        layout.create()
        answer = layout.check_all()
    except AssertionError as problem:
        answer = "violated"
        layout.log += f"seed {seed} violates the law: {problem}\n"
    finally:
        for directory in top, temporary:
            subprocess.run(["chmod", "-R", "u+rwX", directory], check=False)
            shutil.rmtree(directory, ignore_errors=True)
    print(f"seed {seed}: {answer} ({', '.join(layout.case.values())})", flush=True)
    if verbose or answer == "violated":
        print(layout.log, flush=True)
    return answer != "violated"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=seed_list, default=[1], help="such as 1-100 or 3,7")
    parser.add_argument("--verbose", action="store_true", help="print gyre's output")
    args = parser.parse_args()
    kept = sum(check(seed, args.verbose) for seed in args.seeds)
    print(f"{kept} of {len(args.seeds)} layouts keep the law")
    return int(kept < len(args.seeds))


if __name__ == "__main__":
    sys.exit(main())
