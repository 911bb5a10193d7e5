#!/usr/bin/env python3
"""`gyre bisect --commits` and `gyre replay --bisect` in real histories. tests/e2e/laws/histories.py draws many more."""

import json
import os
import signal
import socket
import subprocess
import time
import unittest

import runs
from kinds import PROTOCOL, PYTHON

NODE = PROTOCOL.replace("SETUP", "from limit import LONGEST").replace('request.get("echo")', 'request.get("echo", "")[:LONGEST]')
TEST = '[default]\nworkload = "echo"\nbin = "./node.py"\nnode-count = 1\ntime-limit = 0.3\n'
CORRECT, BUG = "LONGEST = 9\nLONGEST *= 9\n", "LONGEST = 5\nLONGEST *= 1\n"
SUITE = "import unittest\nfrom limit import LONGEST\nclass Limit(unittest.TestCase):\n    def test_nothing(self):\n        pass\n"
NEW_CASE = "    def test_long(self):\n        self.assertGreater(LONGEST, 8)\n"
UNITTEST = "gyre run --seed 1 -- /usr/bin/python3 -BS -m unittest test_limit"
BUILD = "#!/bin/sh\n(head -1 node.py; cat limit.py; grep -v limit node.py) >built && chmod +x built\n"
WITHOUT_NAMESPACES = ("unshare --user --net --map-user=1000 --map-group=1000 --keep-caps sh -c 'echo 0 >/proc/sys/user/max_user_namespaces && "
                      "exec setpriv --ambient-caps=-all --inh-caps=-all \"$@\"' -")
# Git updates the modification time of an object that it would have written again.
STATE = "find . -path '*/objects/*' -print -o -printf '%p %m %s %T@ %l\\n' | sort"


class Repository(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for name in "app", "home", "tmp":
            os.mkdir(self.path(name))
        self.env = {"PATH": os.environ["PATH"], "HOME": self.path("home"), "TMPDIR": self.path("tmp"), **runs.PROBES,
                    "GIT_CONFIG_NOSYSTEM": "1",
                    **{f"GIT_{role}_{name}": "test" for role in ("AUTHOR", "COMMITTER") for name in ("NAME", "EMAIL")}}
        self.sh("git init -qb main && printf '/store\\n/built*\\n/deps\\n' >.gitignore")

    def sh(self, line, status=0):
        done = subprocess.run(["sh", "-c", line], cwd=self.path("app"), env=self.env, text=True, check=False, timeout=600,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, status, f"{line}\n{done.stdout}")
        return done.stdout

    def edit(self, files):
        for name, text in files.items():
            os.makedirs(os.path.dirname(self.path(f"app/{name}")), exist_ok=True)
            self.write(f"app/{name}", text, 0o755)

    def commit(self, subject, files=None):
        self.edit(files or {"notes": subject})
        self.sh(f"git add -A && git commit -qm '{subject}'")

    def simple_history(self, test=TEST, **more):
        self.commit("first", {"node.py": NODE, "limit.py": CORRECT, **more})
        self.commit("parent")
        self.commit("bug", {"limit.py": BUG})
        self.commit("later")
        if test:
            self.commit("adopt gyre", {"gyre.toml": test})

    def save(self, command="gyre test --seed 1"):
        self.sh(command, 1)
        self.sh("gyre save store/latest seeds/bug.json --nearby 0")

    def bisect(self, words="", status=0):
        self.printed = self.sh(f"gyre bisect seeds/bug.json --commits {words} --nearby 1 --jobs 1 --json", status)
        return json.loads(self.printed.splitlines()[-1]) if status in (0, 2) else None

    def assert_finds(self, subject, words=""):
        found = self.bisect(words)
        self.assertEqual((found["answer"], found["bad"]["subject"]), ("commit", subject), self.printed)
        return found

    def assert_git_finds(self, subject):
        printed = self.sh("git bisect start HEAD $(git rev-list --max-parents=0 HEAD) && "
                          "git bisect run gyre replay --bisect --nearby 1 --jobs 1 seeds/b*.json")
        self.assertRegex(printed, rf"is the first bad commit\n(?:.*\n){{3}}\n +{subject}\n")
        self.assertEqual(self.sh("git bisect reset >/dev/null 2>&1; git status --porcelain --untracked-files=no"), "")


class Answers(Repository):
    def test_the_commit_with_its_hunk_and_evidence(self):
        self.simple_history()
        self.save()
        found = self.assert_finds("bug")
        self.assertEqual(found["bad"]["commit"], self.sh("git rev-parse HEAD~2").strip())
        self.assertEqual(found["bad"]["supplied"], ["gyre.toml"])
        self.assertEqual([(hunk["file"], hunk["relation"]) for hunk in found["hunks"]], [("limit.py", "read-file")])
        self.assertIn("  +LONGEST = 5\n", self.printed)
        self.assertEqual([(good["subject"], good["variants"]["result"]) for good in found["good"]], [("parent", "no-failure")])
        self.assertEqual([each["runs"] for each in found["tested"][:-1]], [1] * (len(found["tested"]) - 1))
        self.assertEqual(os.listdir(self.path("tmp")), [])

    @runs.long
    def test_a_wrong_guess_and_a_fixed_bug(self):
        self.simple_history()
        self.save()
        self.assert_finds("bug", "HEAD~1..HEAD")
        self.commit("fix", {"limit.py": CORRECT})
        self.bisect(status=3)
        self.assert_finds("bug", "..HEAD~2")
        self.assertIn('"subject":"bug"', self.sh("gyre bisect --commits=HEAD~5..HEAD~1 --nearby 0 --json"))

    @runs.long
    def test_skips_leave_a_range_and_the_oldest_commit_is_named(self):
        self.commit("first", {"node.py": NODE, "limit.py": CORRECT})
        self.commit("broken", {"limit.py": "def ("})
        for number in range(40):
            self.commit(f"still broken {number}")
        self.commit("bug", {"limit.py": BUG, "gyre.toml": TEST + 'prepare = "python3 -B limit.py"\n'})
        self.save()
        found = self.bisect(status=2)
        self.assertEqual((found["answer"], found["bad"]["subject"], len(found["suspects"])), ("range", "bug", 41))
        self.assertIn("SyntaxError", found["tested"][1]["reason"])
        self.assertLess(len(found["tested"]), 25)
        self.sh("git replace --graft HEAD~41")
        self.assertEqual(self.bisect(status=2)["answer"], "oldest")

    @runs.long
    def test_a_bug_that_came_back(self):
        self.commit("first", {"node.py": NODE, "limit.py": BUG, "gyre.toml": TEST})
        for number in range(14):
            self.commit(f"edit {number}", {2: {"limit.py": CORRECT}, 5: {"limit.py": BUG}}.get(number))
        self.save()
        self.assert_finds("edit 5")

    @runs.long
    def test_a_bug_that_came_back_on_a_merged_branch(self):
        self.commit("first", {"node.py": NODE, "limit.py": BUG, "gyre.toml": TEST})
        self.sh("git switch -qc branch")
        self.commit("fix", {"limit.py": CORRECT})
        self.commit("again", {"limit.py": BUG})
        self.sh("git switch -q main && git merge -q --no-ff -m merge branch")
        self.save()
        self.assert_finds("again")

    @runs.long
    def test_a_bug_that_the_saved_run_misses_in_older_commits(self):
        """The saved run has one request. At first, the bug needed three."""
        node = NODE.replace("[:LONGEST]", '[:LONGEST if request["msg_id"] >= FIRST else 99]').replace("import LONGEST", "import *")
        self.commit("first", {"node.py": node, "limit.py": CORRECT + "FIRST = 3\n", "gyre.toml": TEST + "rate = 30\n"})
        self.commit("bug", {"limit.py": BUG + "FIRST = 3\n"})
        self.commit("later")
        self.commit("worse", {"limit.py": BUG + "FIRST = 0\n"})
        self.save("gyre test --seed 1; gyre shrink --jobs 1")
        found = self.assert_finds("bug")
        self.assertEqual([each["result"] for each in found["tested"] if each["subject"] == "later"], ["good", "bad"])

    @runs.long
    def test_uncommitted_changes_count_as_the_newest_commit(self):
        self.commit("first", {"node.py": NODE, "limit.py": CORRECT})
        self.edit({"limit.py": BUG, "gyre.toml": TEST})
        self.save()
        found = self.bisect()
        self.assertEqual((found["bad"]["commit"], found["good"][0]["subject"]), (None, "first"))

    @runs.long
    def test_the_hunk_at_a_reported_line_comes_first(self):
        text = "LONGEST = 99\n" + "\n" * 20 + "def cut(text):\n    return text\n"
        self.commit("first", {"node.py": NODE.replace("import LONGEST", "import cut").replace('request.get("echo", "")[:LONGEST]', 'cut(request.get("echo"))'),
                              "limit.py": text, "gyre.toml": TEST})
        self.commit("bug", {"limit.py": text.replace("99", "98").replace("return text", "return text and text[99]"), "notes": "new"})
        self.save()
        (hunk,) = self.assert_finds("bug")["hunks"]
        self.assertEqual(hunk["relation"], "reported-line")
        self.assertIn("text[99]", hunk["diff"])
        self.assertIn("\n> +    return text and text[99]\n", self.printed)

    def test_a_failed_build_does_not_show_a_secret(self):
        self.simple_history()
        self.save()
        self.env["DEPLOY_TOKEN"] = "Invented55Word"
        printed = self.sh('gyre bisect seeds/bug.json --commits --prepare "echo error: $DEPLOY_TOKEN; env | grep DEPLOY; false"', 254)
        self.assertIn("DEPLOY_TOKEN=***", printed)
        self.assertNotIn("Invented55Word", printed)

    def test_bad_input(self):
        self.simple_history()
        self.save()
        for words, part in [("seeds/bug.json --commits v9..HEAD", "'v9'"), ("seeds/bug.json --commits HEAD..HEAD~2", "GOOD..BAD"),
                            ("seeds/bug.json --commits HEAD~2...HEAD", "two dots"), ("seeds --commits", "one seed file"),
                            ("seeds/bug.json seeds/bug.json --commits", "one"), ("seeds/none.json --commits", "none.json"),
                            ("seeds/bug.json --prepare make", "--commits"), ("seeds/bug.json HEAD~1", "--commits"),
                            ("seeds/bug.json --commits --test-files typo", "typo"),
                            ("seeds/bug.json --commits --prepare 'echo no compiler; false'", "no compiler")]:
            self.assertIn(part, self.sh(f"gyre bisect {words}", 254))
        self.assertIn("git checkout", self.sh("mv .git ../gone && gyre bisect seeds/bug.json --commits", 254))


class TestsThatComeLater(Repository):
    @runs.long
    def test_a_renamed_directory_and_a_committed_seed_file(self):
        self.commit("first", {"old/node.py": NODE, "old/limit.py": CORRECT})
        self.commit("parent")
        self.commit("bug", {"old/limit.py": BUG})
        self.sh("git mv old new")
        self.commit("rename")
        for number in range(3):  # after these edits, only the single commits show the rename
            self.commit(f"grow {number}", {"new/node.py": self.read("app/new/node.py") + f"# {number}\n" * 200})
        self.edit({"gyre.toml": TEST.replace("./node.py", "./built/node.py") + 'prepare = "rm -rf built && cp -rL new built"\n'})
        self.save()
        self.commit("adopt gyre")
        self.assert_finds("bug")
        self.assert_git_finds("bug")

    @runs.long
    def test_gyre_toml_lacks_the_test_in_every_commit(self):
        self.simple_history(test=None, **{"gyre.toml": "[other]\nworkload = 'echo'\n", "build": BUILD})
        self.edit({"gyre.toml": TEST.replace("./node.py", "./built") + 'prepare = "./build"\n'})
        self.save()
        self.assert_finds("bug")
        self.sh("git checkout gyre.toml")
        self.assert_git_finds("bug")

    @runs.long
    def test_a_new_case_in_an_old_test_file(self):
        self.simple_history(test=None, **{"test_limit.py": SUITE})
        self.edit({"test_limit.py": SUITE + NEW_CASE})
        self.save(UNITTEST)
        self.assertEqual(self.assert_finds("bug")["bad"]["supplied"], ["test_limit.py"])
        self.commit("add the test")
        self.assert_git_finds("bug")

    @runs.long
    def test_a_stricter_test_reveals_an_older_bug(self):
        self.simple_history(test=None, **{"test_limit.py": SUITE + NEW_CASE.replace("8", "0")})
        self.commit("stricter", {"test_limit.py": SUITE + NEW_CASE})
        self.save(UNITTEST)
        self.assertEqual(self.assert_finds("bug")["test_change"]["commit"], self.sh("git rev-parse HEAD").strip())

    @runs.long
    def test_a_stricter_test_that_the_command_does_not_name(self):
        self.simple_history(test=None, **{"tests/check.py": "from limit import LONGEST\n"})
        self.edit({"tests/check.py": "from limit import LONGEST\nassert LONGEST > 8\n"})
        self.save("gyre run --seed 1 -- /usr/bin/python3 -BS -m tests.check")
        self.assertEqual(self.assert_finds("bug")["test_change"]["files"], ["tests/check.py"])

    @runs.long
    def test_a_wrong_test_is_the_answer(self):
        self.commit("first", {"limit.py": CORRECT, "test_limit.py": SUITE + NEW_CASE})
        self.commit("parent")
        self.commit("wrong test", {"test_limit.py": SUITE + NEW_CASE.replace("8", "800")})
        self.save(UNITTEST)
        self.assertEqual(self.assert_finds("wrong test")["test_change"]["parent"]["result"], "bad")

    @runs.long
    def test_a_file_of_the_system_is_never_supplied(self):
        self.commit("first")
        self.commit("feature", {"limit.py": BUG, "test_limit.py": SUITE + NEW_CASE})
        self.save(UNITTEST)
        found = self.bisect(status=2)
        self.assertEqual((found["answer"], found["bad"]["subject"]), ("oldest", "feature"))

    @runs.long
    def test_the_user_names_an_adapter(self):
        self.simple_history(test=None)
        self.commit("adopt gyre", {"adapter.py": PYTHON + "import node\n", "gyre.toml": TEST.replace("node.py", "adapter.py")})
        self.save()
        self.assertEqual(self.bisect(status=2)["bad"]["subject"], "adopt gyre")
        self.assertIn("--test-files", self.printed)
        self.assert_finds("bug", "--test-files adapter.py")


class TheCheckout(Repository):
    @runs.long
    def test_nothing_changes_even_after_a_signal(self):
        self.simple_history(TEST + 'prepare = "deps/build"\n')
        # As in a build directory or a virtual environment, the script has the absolute path of the checkout.
        app, link = self.path("app"), self.path("link")
        os.symlink("app", link)
        self.edit({"deps/build": f"#!/bin/sh\ndate >{app}/built\ndate >{link}/built\ndate >deps/link\n"})
        self.sh(f"ln -s {app}/built-too deps/link; echo work >>notes; echo staged >new; git add new; echo draft >draft")
        self.save()
        before = self.sh(STATE)
        self.assert_finds("bug")
        hang = "setsid sleep 4711 & sleep 4711"
        for number, status in (signal.SIGINT, 130), (signal.SIGTERM, 130), (signal.SIGKILL, -9):
            with subprocess.Popen([runs.GYRE, "bisect", "seeds/bug.json", "--commits", "--prepare", hang], cwd=app, env=self.env) as gyre:
                while len(runs.processes_of("sleep\x004711")) < 2:
                    self.assertIsNone(gyre.poll())
                    time.sleep(0.02)
                gyre.send_signal(number)
            self.assertEqual(gyre.returncode, status)
            while runs.processes_of("sleep\x004711"):
                time.sleep(0.02)
        found = self.bisect(f"--time-budget 3 --prepare '{hang}'", status=2)
        self.assertEqual((found["answer"], found["bad"], runs.processes_of("sleep\x004711")), ("unfinished", None, []))
        self.assertIn("Stopped while building your uncommitted changes", self.printed)
        self.assertEqual(self.sh(STATE), before)
        self.assertEqual(os.listdir(self.path("tmp")), [])

    @runs.long
    def test_an_editable_install_outside_the_checkout_gets_each_commit(self):
        self.commit("first", {"src/limit.py": CORRECT, "test_limit.py": SUITE + NEW_CASE})
        self.commit("bug", {"src/limit.py": BUG})
        self.commit("later")
        self.sh("/usr/bin/python3 -m venv --without-pip ~/env && echo $PWD/src >$(echo ~/env/lib/*/site-packages)/app.pth")
        self.save("gyre run --seed 1 -- ~/env/bin/python -B -m unittest test_limit")
        self.assert_finds("bug")
        self.assertIn("src/limit.py in your checkout", self.sh(f"{WITHOUT_NAMESPACES} gyre bisect seeds/bug.json --commits", 254))

    @runs.long
    def test_without_namespaces(self):
        self.simple_history()
        self.save(f"{WITHOUT_NAMESPACES} gyre test --seed 1")
        printed = self.sh(f"{WITHOUT_NAMESPACES} gyre bisect seeds/bug.json --commits --nearby 1 --json")
        self.assertEqual(json.loads(printed.splitlines()[-1])["bad"]["subject"], "bug")
        self.assertIn("gyre doctor", self.sh(f"{WITHOUT_NAMESPACES} gyre bisect seeds/bug.json --commits --prepare 'touch ~/built'", 254))
        self.assertEqual(os.listdir(self.path("home")).count("built"), 0)

    @runs.long
    def test_a_build_that_writes_the_same_bytes_is_a_build(self):
        self.simple_history(TEST.replace("./node.py", "./built") + 'prepare = "./build"\n', build=BUILD)
        self.save()
        printed = self.sh("git clone -q --depth 3 file://$PWD ../clone && cp -r seeds ../clone && cd ../clone && "
                          "gyre bisect seeds/bug.json --commits --nearby 0 --json", 2)
        self.assertEqual(json.loads(printed.splitlines()[-1])["answer"], "oldest")
        self.assertIn("--unshallow", printed)

    @runs.long
    def test_a_replay_in_the_copy_keeps_its_outputs(self):
        self.simple_history()
        self.save()
        self.sh("git bisect start HEAD HEAD~4 && git checkout -q main~1")
        self.assertIn("temporary copy", self.sh("gyre replay --bisect seeds/bug.json --store kept --keep-files ../files --pcap run.pcap", 1))
        self.sh("gyre explain kept/latest && test -d ../files -a -s run.pcap -a -s kept/.gitignore -a ! -e gyre.toml")

    @runs.long
    def test_a_test_can_write_to_its_home_and_reach_the_agents_socket(self):
        """The checkout is below the home directory, as it usually is."""
        self.env.update(HOME=self.scratch, SSH_AUTH_SOCK=self.path("agent"))
        self.commit("first", {"limit.py": CORRECT, "test_limit.py": "import os\nopen(os.path.expanduser('~/log'), 'x')\n" + SUITE + NEW_CASE})
        self.commit("bug", {"limit.py": BUG})
        self.save(UNITTEST)
        self.edit({"deps/connect": PYTHON + "import os, socket\nsocket.socket(socket.AF_UNIX).connect(os.environ['SSH_AUTH_SOCK'])\n"})
        with socket.create_server(self.path("agent"), family=socket.AF_UNIX):
            self.assert_finds("bug", "--prepare deps/connect")

    @runs.long
    def test_a_home_in_a_containers_overlay(self):
        """Linux stacks only two overlays, and the node needs one of them."""
        self.commit("first", {"limit.py": CORRECT, "test_limit.py": "import os\nopen(os.path.expanduser('~/log'), 'x')\n" + SUITE + NEW_CASE})
        self.commit("bug", {"limit.py": BUG})
        mount = "cd .. && mkdir lower upper work && cp -r app lower && mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work,userxattr x home"
        search = f"cd home/app && {{ {UNITTEST}; gyre bisect store/latest --commits --nearby 0 --json; }}"
        printed = self.sh(f"{' '.join(runs.OWN_NAMESPACES)} sh -c '{mount} && {search}'")
        self.assertEqual(json.loads(printed.splitlines()[-1])["bad"]["subject"], "bug")

    @runs.long
    def test_an_old_program_never_runs_for_another_commit(self):
        self.commit("first", {"node.py": NODE, "limit.py": CORRECT, "build": BUILD.replace("built", "built-old")})
        self.commit("new name", {"build": BUILD})
        self.commit("bug", {"limit.py": BUG})
        self.commit("adopt gyre", {"gyre.toml": TEST.replace("./node.py", "./built")})
        self.save("./build; gyre test --seed 1")
        self.bisect(status=254)
        self.assertIn("--prepare", self.printed)
        self.bisect("--prepare true", status=254)
        found = self.assert_finds("bug", "--prepare ./build")
        self.assertEqual([each["result"] for each in found["tested"] if each["subject"] == "first"], ["skipped"])

    @runs.long
    def test_an_ignored_dependency_outlives_a_commit_that_tracked_it(self):
        self.edit({"deps/old.py": ""})
        self.sh("git add -f deps")
        self.commit("first", {"node.py": NODE.replace("import json", "import deps.old, json"), "limit.py": CORRECT})
        self.sh("git rm -q --cached deps/old.py")
        self.commit("ignore the dependency")
        self.commit("bug", {"limit.py": BUG})
        self.commit("adopt gyre", {"gyre.toml": TEST, "build": "true\n"})
        self.save()
        self.assert_finds("bug", "HEAD~3 --prepare ./build")

    @runs.long
    def test_a_submodule_has_its_commit(self):
        self.sh("git init -q ../limits && cd ../limits && for n in 99 5; do echo LONGEST = $n >limit.py; git add .; git commit -qm $n; done")
        self.sh("git -c protocol.file.allow=always submodule -q add ../limits lib && git -C lib checkout -q HEAD~1")
        self.commit("first", {"node.py": NODE.replace("from limit", "from lib.limit"), "gyre.toml": TEST})
        self.sh("git -C lib checkout -q -")
        self.commit("update the library")
        self.commit("later")
        self.save()
        before = self.sh(STATE)
        self.assert_finds("update the library")
        self.assertEqual(self.sh(STATE), before)


if __name__ == "__main__":
    unittest.main()
