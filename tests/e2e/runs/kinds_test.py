#!/usr/bin/env python3
"""Every kind of run (kinds.py) with every command.

Without --all, each kind gets an eighth of the cells. GYRE_CELLS=pack,debug selects cells instead.
"""

import functools
import json
import os
import random
import re
import shutil
import subprocess
import unittest
import urllib.request
import xml.etree.ElementTree

import runs
from golden import Message
from kinds import KINDS, LANGUAGE_KINDS

# Cells that do not apply to the kinds of `gyre run`, with the reason.
EXCEPTIONS = {
    "db_after_a_change": "gyre run stops at the first failure, and keeps no database",
    "against": "gyre run has no --against: run it in both checkouts",
    "slow_restart": "these projects restart no server",
}
SEEDS = "--seeds 1-3 --jobs 1 --doublecheck-ratio 0"
# Every node gets this secret: from the environment, from --env, or from the compose file.
SECRET = "marked-secret-4711"
# Far more than a search needs, so that a busy machine gets the same result.
SEARCH = "--jobs 1 --time-budget 600"
# Only the last commit has these.
TEST_FILES = "check.py check.sh expected.txt faults.jsonl gyre.py t workload.py"
HASH_OF_EVENTS = """#!/usr/bin/python3 -BS
import hashlib, gyre
class Events(gyre.Workload):
    def check_events(self, events):
        raise gyre.Violation("the events are " + hashlib.md5(repr(events).encode()).hexdigest(), *events[-1:])
gyre.main(Events)
"""


class Project:
    """A git repository with four commits, of which the third adds the bug, and the fourth the test."""

    def __init__(self, case, kind):
        self.case, self.kind = case, kind
        self.is_command = " -- " in kind.options
        self.home = case.path("projects/shop")
        self.env = {"PATH": os.environ["PATH"], "HOME": case.path("home"), "GYRE_IMAGES": case.path("images"),
                    "USER": os.environ.get("USER", "root"), "GIT_CONFIG_NOSYSTEM": "1", "API_TOKEN": SECRET,
                    **runs.PROBES}
        os.makedirs(case.path("home"))
        os.makedirs(self.home)
        self.sh("git init -q . && git config user.name test && git config user.email test@example.com")
        for subject, has_bug in (("first", False), ("second", False), ("add the bug", True), ("last", True)):
            self.write_sources(self.home, has_bug)
            if subject != "last":
                self.sh(f"rm -rf {TEST_FILES}")
            self.sh(f"git add -A && git commit -q --allow-empty -m '{subject}'")
        self.build(self.home)

    def write_sources(self, directory, has_bug):
        for name, text in self.kind.files.items():
            path = os.path.join(directory, name)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, "w", encoding="utf-8") as file:
                file.write(text if has_bug else re.sub(r"(?m)^.*# the bug\n", "", text))
            os.chmod(path, 0o755)

    def build(self, directory):
        if self.kind.build:
            self.sh(self.kind.build, directory)

    def sh(self, line, directory=None, status=0):
        done = subprocess.run(["bash", "-c", line], cwd=directory or self.home, env=self.env, text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=900)
        self.case.assertEqual(done.returncode, status, f"{line}\n{done.stdout}")
        return done.stdout

    def copy(self, name, has_bug):
        """Another checkout, at another depth, with new modification times and without the store."""
        directory = self.case.path(name)
        self.write_sources(directory, has_bug)
        shutil.copytree(os.path.join(self.home, "seeds"), os.path.join(directory, "seeds"), copy_function=shutil.copy)
        self.build(directory)
        return directory

    @functools.cached_property
    def elsewhere(self):
        return self.copy("a/deeper/checkout", has_bug=True)

    @functools.cached_property
    def fixed(self):
        return self.copy("fixed", has_bug=False)

    def record(self, run):
        with open(os.path.join(self.home, run, "run.json"), encoding="utf-8") as file:
            return json.load(file)

    def assert_names_failure(self, text):
        if "-w unique-ids" in self.kind.options:  # then gyre's checker names it, not a test's own program
            Message("id-given-twice").assert_in(text)
        else:
            self.case.assertRegex(text, self.kind.failure)

    def assert_same_run(self, line, directory=None):
        self.sh(line, directory, status=1)
        again = self.record(os.path.join(directory or self.home, "store/latest"))["result"]
        self.case.assertEqual(again["digest"], self.failure["digest"], line)

    # The cells, in the order in which they run.

    def sweep(self):
        reports = "--ci github --junit ../junit.xml"
        seeds = "--seeds 2-32" if self.kind.shares_runner else ""
        line = f"run --jobs 1 --time-budget 600 {seeds} {reports}" if self.is_command else f"sweep {SEEDS} --db ../sweep.db {reports}"
        self.printed = self.sh(f"gyre {line} {self.kind.options}", status=1)
        self.seed = re.search(r"(?mi)^seed (s?\d+) +(?:invalid|fail)", self.printed).group(1)
        self.assert_names_failure(re.search(r"(?m)^(?:seed s\d+  invalid|Failed:).*", self.printed).group(0))
        # store/latest is the smallest run by now.
        runs_of_seed = sorted(os.scandir(f"{self.home}/store/commands"), key=lambda entry: entry.stat().st_mtime_ns) if self.is_command else []
        self.run = runs_of_seed[0].path if self.is_command else os.path.realpath(f"{self.home}/store/latest")
        self.failure = self.record(self.run)["result"]
        self.case.assertEqual(self.failure["grade"], "exact")

    def printed_seed(self):
        self.assert_same_run(f"gyre {'run' if self.is_command else 'test'} --seed {self.seed} {self.kind.options}")

    def save(self):
        self.sh(f"gyre save {self.run} seeds/bug.json")
        with open(f"{self.home}/seeds/bug.json", encoding="utf-8") as file:
            text = file.read()
        self.case.assertNotIn(self.case.scratch, text.replace(self.env["GYRE_IMAGES"], ""))
        # The later cells get the file as a formatter would leave it.
        self.case.write("projects/shop/seeds/bug.json", json.dumps(json.loads(text), sort_keys=True))

    def printed_command(self):
        self.assert_same_run(re.search(r"(?m)^::error .*%0AReplay: (.*)$", self.printed).group(1), self.elsewhere)

    def replay_elsewhere(self):
        elsewhere = self.elsewhere
        shutil.move(self.home, self.home + ".away")
        try:
            printed = self.sh("gyre replay seeds/bug.json", elsewhere, status=1)
            Message("expected-3").assert_in(self.sh("gyre replay seeds", elsewhere))
        finally:
            shutil.move(self.home + ".away", self.home)
        Message("reproduced").assert_in(printed)
        Message("changed-since-run-recorded-2").assert_not_in(printed)

    def moved_run(self):
        self.sh(f"mkdir -p store/ci && cp -r {self.run} store/ci/run", self.elsewhere)
        shutil.move(self.home, self.home + ".away")
        try:
            printed = self.sh(f"HOME={self.case.path('a')} gyre replay store/ci/run", self.elsewhere, status=1)
        finally:
            shutil.move(self.home + ".away", self.home)
        self.case.assertIn(f"Reproduced: digest {self.failure['digest']}", printed)

    def pack(self):
        self.sh(f"gyre pack {self.run} ../bug.pack")
        printed = self.sh(f"{runs.HERE}/empty_root.py {runs.GYRE} ../bug.pack replay bug.pack", status=1)
        self.case.assertIn(f"Reproduced: digest {self.failure['digest']}", printed)
        if "GYRE_KEEP_PACKS" in os.environ:
            shutil.copy(f"{self.home}/../bug.pack", f"{os.environ['GYRE_KEEP_PACKS']}/{self.case.id().split('.test_')[-1]}.pack")

    def debug(self):
        printed = self.sh(f"gyre debug {self.run} -- -batch -ex reverse-stepi -ex stepi" + " -ex continue" * 3)
        self.case.assertRegex(printed, r"(?m)^Stopped at [\d.]+ s, where ")
        self.case.assertIn(f"Digest {self.failure['digest']}, as recorded.", printed)

    def replay_with_the_fix(self):
        printed = self.sh("gyre replay seeds/bug.json --nearby 2", self.fixed)
        Message("changed-since-run-recorded").assert_in(printed)

    def slow_restart(self):
        """The bug is still there, but the server restarts only after the last saved request."""
        directory = self.copy("slow", has_bug=True)
        for name, text in self.kind.files.items():
            delay = 'ls /data/* && sleep 6' if name.endswith(".sh") else 'import time; os.path.exists("count") and time.sleep(6)'
            self.case.write(f"slow/{name}", re.sub(r"(?m)^(?=.*# the bug$)", delay + "\n", text), 0o755)
        self.build(directory)
        # gyre can delay its own operations, but not the requests within a user's test.
        has_users_test = "--client" in self.kind.options
        printed = self.sh("gyre replay seeds/bug.json --nearby 3", directory, status=2 if has_users_test else 1)
        if has_users_test:
            Message("restart-not-checked").assert_in(printed)
        else:
            self.assert_names_failure(printed)

    def git_bisect(self):
        build = f"{self.kind.build} && " if self.kind.has_images else ""
        try:
            printed = self.sh(f"git bisect start HEAD HEAD~3 && git bisect run sh -c '{build}gyre replay --bisect --nearby 1 seeds/bug.json'")
        finally:
            self.sh("git bisect reset")
            self.build(self.home)
        self.case.assertRegex(printed, r"is the first bad commit\n(?:.*\n){3}\n +add the bug\n")

    def commits(self):
        if self.kind is KINDS["compose_smoke_test"]:
            self.case.assertIn("image ids:1", self.sh("gyre bisect seeds/bug.json --commits", status=254).replace("\n", " "))
        build = f"--prepare '{self.kind.build}'" if self.kind.build else ""
        try:
            found = json.loads(self.sh(f"gyre bisect seeds/bug.json --commits {build} --nearby 1 --json").splitlines()[-1])
        finally:
            self.build(self.home)
        self.case.assertEqual(found["bad"]["subject"], "add the bug")

    def shrink(self):
        result = json.loads(self.sh(f"gyre shrink {self.run} {SEARCH} --json", status=1).splitlines()[-1])
        self.case.assertEqual(self.record(result["store"]), self.record("store/latest"))
        small, large = self.record("store/latest"), self.record(self.run)
        self.case.assertEqual([small["result"][name] for name in ("anomaly", "site")], [self.failure[name] for name in ("anomaly", "site")])
        self.case.assertLessEqual(len(small["config"]["faults"]), min(2, len(large["config"]["faults"])))
        self.case.assertLessEqual(small["result"]["operations"], 2)
        # The small run still shows this bug, and nothing else.
        self.sh("gyre save store/latest seeds/small.json --nearby 2")
        shutil.copy(f"{self.home}/seeds/small.json", f"{self.fixed}/seeds")
        fixed = subprocess.run([runs.GYRE, "replay", "seeds/small.json", "--nearby", "2"], cwd=self.fixed, env=self.env, text=True,
                               capture_output=True, check=False)
        self.case.assertEqual(fixed.returncode, 0, fixed.stdout)

    def bisect(self):
        printed = self.sh(f"gyre bisect {self.run} {SEARCH} --json")
        self.case.assertIs(self.record(json.loads(printed.splitlines()[-1])["failing_run"])["result"]["valid"], False)
        if self.is_command:
            cause = Message("fails-if-delayed") if "--docker" in self.kind.options else Message("fails-only-if-late")
            return cause.assert_in(printed)
        self.assert_names_failure(printed.splitlines()[0])
        passing = re.search(r" diff \S+ (\S+)\n", printed).group(1)
        return self.case.assertIsNot(self.record(passing)["result"]["valid"], False)

    def explain(self):
        self.assert_names_failure(self.sh(f"gyre explain {self.run}").splitlines()[0])
        self.assert_names_failure(json.loads(self.sh(f"gyre explain {self.run} --json"))["headline"])

    def look_in(self):
        records = [json.loads(line) for line in self.sh(f"gyre journal {self.run} --json").splitlines()]
        main = next(record["time"] for record in records if record["kind"] == "phase" and record["text"] == "main")
        node = next(record["node"] for record in records if record["kind"] == "start")
        printed = self.sh(f"gyre replay {self.run} --until {main / 1e9:.9f} --exec '{node}=echo $((6 * 7))' --pcap store/run.pcapng")
        self.case.assertEqual(printed, "42\n")
        self.sh(f"grep -q {node} store/run.pcapng")
        # Clients and workload programs come after the servers.
        node = self.record(self.run)["nodes"][-1]["name"]
        printed = self.sh(f"gyre replay {self.run} --strict --strace {node}", status=1)
        self.case.assertRegex(printed, r"(?m)^ +[\d.]+ \[\d+\] \w+\(")
        Message("reproduced").assert_in(printed)

    def page(self):
        with subprocess.Popen([runs.GYRE, "serve", "--port", "0"], cwd=self.home, env=self.env, text=True,
                              stdout=subprocess.PIPE) as server:
            try:
                address = re.search(r"http://127\.0\.0\.1:\d+/", server.stdout.readline()).group(0)
                run = "/".join(self.run.split("/")[-2:])
                status = 202  # the journal is still being indexed
                while status == 202:
                    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{address}api/story/{run}") as answer:
                        status, page = answer.status, json.load(answer)
                self.assert_names_failure("".join(part["text"] for part in page["stories"][0]["headline"]))
            finally:
                server.terminate()

    def junit(self):
        case = xml.etree.ElementTree.parse(f"{self.home}/../junit.xml").find("testcase[failure]")
        self.case.assertEqual(case.get("name"), f"seed {self.seed}")
        self.assert_names_failure(case.find("failure").get("message"))

    def against(self):
        printed = self.sh(f"gyre sweep --seed {self.seed} --against {self.fixed}/{self.kind.against} {self.kind.options}", status=1)
        Message("broke-seed", seed=self.seed).assert_in(printed)

    def shared_start(self):
        if not runs.has_snapshots():
            self.case.skipTest("this machine has no snapshots")
        if self.is_command:
            self.shared_runner()
            return
        size, blocks = (7, 2) if runs.ALL else (2, 1)
        options = f"--seeds-per-start {size} {self.kind.options}"
        # A client inherits the environment, so all runs get the variable.
        gyre = "GYRE_TEST_COPY_LOG=../copies gyre"
        self.sh(f"{gyre} sweep --seeds 1-{size * blocks} --jobs 1 --doublecheck-ratio 0 --out ../shared.jsonl {options}", status=1)
        self.case.assertEqual(self.sh("cat ../copies"), ("1 saved\n" + "1 inherited\n" * size) * blocks)
        for swept in map(json.loads, self.sh("cat ../shared.jsonl").splitlines()):
            alone = json.loads(self.sh(f"{gyre} test --json --seed s{swept['seed']} {options} | tail -1").splitlines()[-1])
            self.case.assertEqual((alone["digest"], alone["call_digest"], alone["grade"]), (swept["digest"], swept["call_digest"], "exact"))

    def shared_runner(self):
        def digests(seeds):
            line = f"rm -f ../copies; GYRE_TEST_COPY_LOG=../copies gyre run --json {SEARCH} {seeds} {self.kind.options} | tail -1"
            result = json.loads(self.sh(line, self.fixed))
            return result["seed"], result["digest"], result["call_digest"], result["grade"]

        for last in range(3, 9 if runs.ALL else 5) if self.kind.shares_runner else [3]:
            searched = digests(f"--seeds {last - 1}-{last}")
            self.case.assertEqual(self.sh("cat ../copies", self.fixed), "1 saved\n1 inherited\n1 inherited\n" * self.kind.shares_runner)
            self.case.assertEqual(searched, digests(f"--seed {last}"))

    def db_after_a_change(self):
        line = f"gyre sweep {SEEDS} --db ../sweep.db {self.kind.options}"
        self.write_sources(self.home, has_bug=True)
        Message("done-before-2").assert_in(self.sh(line, status=1))
        try:
            self.write_sources(self.home, has_bug=False)
            self.build(self.home)
            Message("holds-seeds-another-program").assert_in(self.sh(line, status=254))
        finally:  # later cells need the bug
            self.write_sources(self.home, has_bug=True)
            self.build(self.home)

    def no_stored_secret(self):
        self.case.assertIn("API_TOKEN", self.sh("cat seeds/bug.json"))
        self.case.assertNotIn(SECRET, self.printed)
        self.sh(f"grep -rl {SECRET} {self.case.scratch}", status=1)

    def properties(self):
        """A stored run has the same events as the simulation, and a violation travels like any other failure."""
        directory = self.copy("properties", has_bug=False)
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", directory)
        self.case.write("properties/events.py", HASH_OF_EVENTS, 0o755)
        line = f"gyre {'run' if self.is_command else 'test'} --seed {self.seed} --properties ./events.py {self.kind.options}"
        message = re.search(r"events are \w{32}", " ".join(self.sh(line, directory, status=1).split()))[0]
        self.sh("gyre save store/latest seeds/events.json --nearby 0 && gyre pack store/latest ../events.pack", directory)
        self.case.assertIn(message, " ".join(self.sh("gyre check store/latest --properties ./events.py", directory, status=1).split()))
        # A seed file draws the operations of the recovery check anew.
        self.case.assertIn("As the seed file expects", self.sh("gyre replay seeds/events.json", directory, status=1))
        # A pack blanks each variable that the failure does not need, which may change the events.
        packed = self.sh(f"{runs.HERE}/empty_root.py {runs.GYRE} ../events.pack replay events.pack", directory, status=1)
        self.case.assertIn("invariant-violated: the events are", packed)

    def assert_not_valid(self, name, files, options=""):
        directory = self.copy(name, has_bug=False)
        for file, text in files.items():
            self.case.write(f"{name}/{file}", text, 0o755)
        self.build(directory)
        line = f"gyre {'run' if self.is_command else 'test --recover-within 3'} --seed 1 {options or self.kind.options}"
        self.case.assertRegex(self.sh(f"{line}; echo status $?", directory), r"status [12]\n\Z", files)

    def broken_system(self):
        self.assert_not_valid("broken", self.kind.broken)

    def stopped_system(self):
        """A program that stops at a drawn moment is never valid, with or without faults."""
        for number in range(8 if runs.ALL else 1):
            draw = random.Random(f"{self.kind.options} {number}")
            options = self.kind.options.replace("--faults faults.jsonl", "--faults faults.jsonl" if number % 2 else "")
            self.assert_not_valid(f"stopped{number}", self.kind.stopping(draw), options)


# In the order in which they run, after `sweep` and `save`.
CELLS = ("printed_seed", "printed_command", "replay_elsewhere", "moved_run", "pack", "debug", "replay_with_the_fix",
         "git_bisect", "shrink", "bisect", "explain", "look_in", "page", "junit", "against", "shared_start",
         "db_after_a_change", "broken_system", "slow_restart", "commits", "properties")
LANGUAGE_CELLS = CELLS[:CELLS.index("pack") + 1]
# The kind of the default tests, which gets all cells.
MAIN_KIND = "nodes"
# The generated cases of tests/e2e/laws take the place of these cells in these kinds.
GENERATED_CELLS = ("printed_seed", "replay_elsewhere", "moved_run", "replay_with_the_fix", "explain", "junit")
GENERATED_KINDS = ("compose_client_on_host", "compose_client_in_container", "workload_with_serve", "workload_with_services",
                   "workload_with_compose", "serve_with_client", "gyre_run")


def cells_of(name):
    if "GYRE_CELLS" in os.environ:
        return os.environ["GYRE_CELLS"].split(",")
    if name in LANGUAGE_KINDS:
        return LANGUAGE_CELLS if runs.ALL else ("moved_run", "pack")
    cells = CELLS if runs.ALL or name == MAIN_KIND else CELLS[list(KINDS).index(name) % 8::8]
    cells = tuple(cell for cell in cells if name not in GENERATED_KINDS or cell not in GENERATED_CELLS)
    return tuple(dict.fromkeys((*cells, "stopped_system", *["shared_start"] * KINDS[name].shares_runner)))


class Kinds(runs.RunsTestCase):
    def cross(self, name):
        project = Project(self, {**KINDS, **LANGUAGE_KINDS}[name])
        project.sweep()
        project.save()
        for cell in (*cells_of(name), "no_stored_secret"):
            if not project.is_command or cell not in EXCEPTIONS:
                with self.subTest(cell):
                    getattr(project, cell)()


def case_of(name):
    def case(self):
        self.cross(name)
    return case if name == MAIN_KIND else runs.long(case) if name in KINDS else runs.languages(case)


ALL_KINDS = [*KINDS, *LANGUAGE_KINDS]
for kind_name in ALL_KINDS[int(os.environ["GYRE_HALF"]) - 1::2] if "GYRE_HALF" in os.environ else ALL_KINDS:
    setattr(Kinds, f"test_{kind_name}", case_of(kind_name))

if __name__ == "__main__":
    unittest.main()
