#!/usr/bin/env python3
"""Plants invented secrets in each kind of run, and checks that no output and no file of gyre has them
(docs/internals/testing.md).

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
import string
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from pathlib import Path
from urllib.parse import quote, quote_plus

from laws import seed_list
from leak_projects import KINDS, files_of

GYRE = Path(os.environ.get("GYRE", "build/gyre")).absolute()
ALPHABETS = {"token": string.ascii_letters + string.digits, "hex": "0123456789abcdef",
             "base64": string.ascii_letters + string.digits + "+/" * 4,
             "symbols": string.ascii_letters + string.digits + "\"'\\/%&+@#=!<é" * 2}
URLS = ("postgres://app:{}@db/shop", "jdbc:postgresql://db/shop?user=app&password={}&ssl=true",
        "Server=db;User Id=app;Password={};Encrypt=true")
FORMS = ("plain", "json", "nested", "repr", "percent", "form", "bytes")
# gyre does not mask a shorter part. Without a capital letter, a part may be a word or a number.
PART, PLAIN_PART = 9, 13
# The programs fail before any run is stored.
REJECTED = ("setup", "startup", "mistake")
SEARCH = "--jobs 1 --time-budget 3"
STEPS = ("sweep", "replay", "shrink", "bisect", "save", "pack")
ROUTES = ("api/run/{}", "api/story/{}", "api/calls/{}", "api/overview/{}", "api/window/{}?from=0&to=9000000000",
          *(f"api/{name}/{{}}/{number}" for name in ("operation", "message") for number in range(16)),
          "picture/{}/messages.svg", "picture/{}/timeline.html", "picture/{}/anomaly-0.svg", "api/runs", "api/sweeps")


def parts_of(secret: str) -> set[str]:
    """Each part of the secret that must not appear, in each form that a program or a report may give it."""
    parts = {secret[at:at + size] for size in (PART, PLAIN_PART) for at in range(len(secret) - size + 1)
             if size == PLAIN_PART or re.search("[A-Z]", secret[at:at + size])}
    parts |= {form for part in parts for form in (quote_plus(part), quote(part, safe=""))}
    for _ in range(3):
        parts |= {json.dumps(part, ensure_ascii=is_ascii)[1:-1] for part in parts for is_ascii in (True, False)}
    return parts


class Case:
    def __init__(self, seed: int, scratch: Path) -> None:
        draw = self.draw = random.Random(seed)
        self.name = sorted(KINDS)[seed % len(KINDS)]
        self.kind = KINDS[self.name]
        self.failure = draw.choice(self.kind.failures)
        self.project, self.shared = scratch / "shop", scratch / "shared"
        self.is_command = self.name.startswith("run")
        url = draw.choice(URLS)
        password = self.invent("token" if url.startswith("Server") else None)
        key = self.invent("base64" if self.name.startswith("serve-") else None)  # a shell reads the value of --serve
        self.secrets = {"API_TOKEN": self.invent(), "SIGNING_KEY": key, "DEPLOY_KEY": self.invent(),
                        "DB_URL": url.format(quote(password, safe=""))}
        self.parts = set().union(*map(parts_of, [password, *list(self.secrets.values())[:-1]]))
        self.unused = self.invent("token")
        self.env = {"PATH": f"{GYRE.parent}:/usr/bin:/bin", "HOME": str(scratch), "GYRE_IMAGES": str(scratch / "images"),
                    "GIT_CONFIG_NOSYSTEM": "1", "SHOP_NOTE": self.unused}
        is_inherited = self.kind.inherits and "@" not in url and draw.random() < 0.5
        self.options = " ".join(["--env API_TOKEN" + " --env DB_URL" * (not is_inherited),
                                 *["--properties ./rules.py"] * (self.failure == "property"), self.kind.options])
        # gyre cuts packets after 64 bytes, lines after 200, and the end of a log after 1000.
        self.settings = {"FAILURE": self.failure, "FORM": draw.choice(FORMS), "FIRST": draw.randrange(20),
                         "BEFORE": draw.choice([0, draw.randrange(30), draw.randrange(140, 200)]),
                         "AFTER": draw.choice([0, draw.randrange(900, 1000)]), "SPLIT": draw.randrange(8, 30)}
        self.log = ""

    def invent(self, alphabet: str | None = None) -> str:
        letters = ALPHABETS[alphabet or self.draw.choice(sorted(ALPHABETS))]
        return "k" + "".join(self.draw.choices(letters, k=self.draw.choice([13, 19, 39, 149])))

    def sh(self, line: str, *statuses: int, has_secrets: bool = True) -> str:
        done = subprocess.run(["bash", "-c", line], cwd=self.project, env=self.env | (self.secrets if has_secrets else {}),
                              encoding="utf-8", errors="replace", check=False, timeout=900, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)
        self.log += f"$ {line}\n{done.stdout}"
        self.share("-".join(line.split()[:2]), done.stdout.encode())
        assert done.returncode in (statuses or (0,)), f"`{line}` exits with {done.returncode}"
        return done.stdout

    def share(self, name: str, content: bytes) -> None:
        with open(self.shared / re.sub(r"\W", "-", name), "ab") as file:
            file.write(content + b"\n")

    def create(self) -> None:
        self.project.mkdir()
        self.shared.mkdir()
        settings = "".join(f"{name} = {value!r}\n" for name, value in self.settings.items())
        for name, text in files_of(self.name, self.failure, settings).items():
            (self.project / name).write_text(text)
            (self.project / name).chmod(0o755)
        self.sh("git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm first")
        if "compose" in self.name or "docker" in self.name:
            self.sh("./build.py && gyre images add images.tar")

    def first_run(self) -> dict[str, object]:
        reports = "--json --junit ../shared/run.xml --ci github" if self.is_command else "--json --log-stderr --log-net-send"
        line = f"gyre {'run' if self.is_command else 'test'} --seed 1 --doublecheck {reports} {self.options}"
        if self.failure in REJECTED:
            assert "***" in self.sh(line, 254), "the error quotes no secret"
            return {}
        result: dict[str, object] = json.loads(self.sh(line, 1, 2).splitlines()[-1])
        assert result["doublecheck"] == "equal", "the second run differs"
        assert self.failure != "property" or result["anomaly"] == "invariant-violated", "the property got no real value"
        self.sh("grep -rqF '***' store/latest/node-logs")  # the programs have printed a secret
        return result

    def look(self, run: str) -> None:
        """These commands run in a shell without the secrets."""
        for words in ("explain {}", "explain {} --full", "explain {} --json", "explain {} --html ../shared/page.html",
                      "journal {}", "journal {} --json", "plot {}"):
            self.sh("gyre " + words.format(run), has_secrets=False)
        self.sh(f"gyre journal {run} --requests", 0, 254, has_secrets=False)
        with subprocess.Popen([GYRE, "serve", "--port", "0"], cwd=self.project, env=self.env, text=True,
                              stdout=subprocess.PIPE) as server:
            try:
                assert server.stdout is not None
                address = re.findall(r"http://127\.0\.0\.1:\d+/", server.stdout.readline())[0]
                for route in ROUTES:
                    self.share("serve-" + route.split("/{")[0], fetch(address + route.format("/".join(run.split("/")[-2:]))))
            finally:
                server.terminate()

    def take(self, step: str, run: str, result: dict[str, object]) -> None:
        if step == "sweep" and self.is_command:
            self.sh(f"gyre run --seeds 1-2 --keep-going {SEARCH} --junit ../shared/all.xml --ci github --json {self.options}", 1)
        elif step == "sweep":
            files = " ".join(f"--{name} ../shared/sweep.{name}" for name in ("db", "out", "exercised", "junit"))
            self.sh(f"gyre sweep --seeds 1-2 --jobs 1 {files} --ci github --json {self.options}", 0, 1, 2)
            assert self.unused.encode() not in (self.shared / "sweep.db").read_bytes(), "the database has SHOP_NOTE"
        elif step == "replay":
            node = json.loads(Path(self.project, run, "run.json").read_text())["nodes"][0]["name"]
            printed = self.sh(f"gyre replay {run} --log-stderr --strace {node} --store store", 1, 2)
            assert f"Reproduced: digest {result['digest']}" in printed, "the replay differs"
            self.sh(f"gyre diff {run} store/latest")
        elif result["valid"] is not False:
            return
        elif step == "save":
            self.sh(f"gyre save {run} ../shared/seed.json --nearby 1")
            assert '"still-fails"' in self.sh("gyre replay ../shared/seed.json --json", 1), "the seed file has another failure"
        elif step == "pack":
            self.sh(f"gyre pack {run} ../bug.pack && zstd -dc ../bug.pack >../shared/pack && gyre explain ../bug.pack")
        else:
            self.sh(f"gyre {step} {run} {SEARCH} --json", 0, 1, 2)

    def leaks(self) -> list[str]:
        found = subprocess.run(["grep", "-rlaF", "-f", "-", "../shared", "."], input="\n".join(sorted(self.parts)),
                               cwd=self.project, env={"LC_ALL": "C"}, encoding="utf-8", capture_output=True, check=False)
        assert found.returncode < 2, found.stderr
        return sorted({Path(path).name for path in found.stdout.splitlines()})

    def check(self, steps: int) -> None:
        self.create()
        if result := self.first_run():
            run = str(result["store"])
            for step in self.draw.sample(STEPS, steps):
                self.take(step, run, result)
            self.look(run)


def fetch(address: str) -> bytes:
    while True:
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(address) as response:
                if response.status != 202:  # the journal is still being indexed
                    return bytes(response.read())
        except urllib.error.HTTPError as error:
            return error.read()


def check(seed: int, steps: int, keep: bool) -> str:
    scratch = Path(tempfile.mkdtemp(prefix="leaks-"))
    case = Case(seed, scratch)
    problem = ""
    try:
        case.check(steps)
    except AssertionError as error:
        problem = f"{case.log[-2000:]}\n  seed {seed}: {error}\n"
    leaks = case.leaks()
    verdict = "leaked" if leaks else "failed" if problem else "passed"
    print(f"seed {seed}: {verdict} ({case.name}, {case.failure}, {case.settings['FORM']})", *leaks, flush=True)
    print(problem + f"  kept in {scratch}\n" * keep, end="", flush=True)
    if not keep:
        shutil.rmtree(scratch, ignore_errors=True)
    return verdict


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=seed_list, default=[1], help="such as 1-100 or 3,7")
    parser.add_argument("--steps", type=int, default=len(STEPS), choices=range(len(STEPS) + 1),
                        help=f"how many of these each case draws: {', '.join(STEPS)} (default: all)")
    parser.add_argument("--keep", action="store_true", help="keep each case's project and outputs")
    args = parser.parse_args()
    verdicts = collections.Counter(check(seed, args.steps, args.keep) for seed in args.seeds)
    print(f"{len(args.seeds)} cases:", ", ".join(f"{count} {verdict}" for verdict, count in sorted(verdicts.items())))
    return int(verdicts["passed"] < len(args.seeds))


if __name__ == "__main__":
    sys.exit(main())
