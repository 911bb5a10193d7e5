#!/usr/bin/env python3
"""The user's project: services that start in it, edits while gyre runs, and replays that follow its test."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import time
import unittest

import runs

# Prints the files that it finds, and then runs its argument.
SERVER = """#!/bin/sh
echo "found: $(cat old.txt data/new.txt 2>/dev/null | xargs)."
[ -e ~/started ] || { touch ~/started; sync; sleep 2; eval "$1"; }
while :; do sleep 100 & wait; done
"""
WRITES = "echo changed >old.txt; mkdir data; echo new >data/new.txt"


class ProjectCase(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        self.write("server", SERVER, 0o755)
        self.write("old.txt", "old\n")

    def serve(self, command, *options, faults=(), seed=1, status=0):
        """Returns the log of the service."""
        self.write("faults", "\n".join(json.dumps({"nodes": ["app"], **fault}) for fault in faults))
        stack = ["--files", ".", "--service", f"app={command}", "--client", "sleep 4", "--faults", "faults"]
        self.done = self.gyre("test", *stack, "--seed", seed, *options, status=status)
        return self.read("store/latest/node-logs/app.log")

    def found(self, script, *options, **settings):
        return re.findall(r"found: (.*)\.", self.serve(f"./server '{script}'", *options, **settings))


class View(ProjectCase):
    def test_writes_are_private_and_survive_a_kill(self):
        kill = {"at": "1s", "f": "kill", "for": "1s"}
        self.assertEqual(self.found(WRITES, "--doublecheck", "--keep-files", faults=[kill]), ["old", "changed new"])
        self.assertEqual((self.read("old.txt"), os.path.exists(self.path("data"))), ("old\n", False))
        self.assertEqual(self.read("store/latest/node-files/app/project/data/new.txt"), "new\n")
        self.assertEqual(self.found(WRITES, "--seeds-per-start", 2, faults=[kill]), ["old", "changed new"])

    @runs.long
    def test_a_power_failure_takes_only_unsynced_changes(self):
        faults = [{"at": "1s", "f": "kill", "for": "0.1s"}, {"at": "2s", "f": "power-off", "for": "1s"}]
        for script, kept in (WRITES, "changed new"), ("rm old.txt", ""), ("echo x >t; mv t old.txt", "x"):
            with self.subTest(script):
                outcomes = {self.found(script, faults=faults, seed=seed)[2] for seed in range(1, 9)}
                self.assertIn("old", outcomes)
                synced = f"{script}; sync old.txt data/new.txt data ."
                self.assertEqual({self.found(synced, faults=faults, seed=seed)[2] for seed in range(1, 5)}, {kept})

    def test_disk_faults(self):
        kill = {"at": "2s", "f": "kill", "for": "1s"}
        fault = {"at": "1s", "f": "start-disk-fault"}
        cut = {**fault, "kind": "truncated", "file": "old.txt", "bytes": 2}
        self.assertEqual(self.found("", faults=[cut, kill])[1], "ol")
        flip = {**fault, "kind": "flipped-bit", "chance": 0}
        self.assertEqual(self.found(WRITES, faults=[flip, kill])[1], "changed oew")
        self.assertIn("No space left", self.serve("./server 'sleep 2; cp server copy'", faults=[{**fault, "kind": "full"}]))
        self.assertEqual(self.read("old.txt"), "old\n")

    def test_a_renamed_directory_survives_a_kill_and_a_snapshot(self):
        os.mkdir(self.path("archive"))
        self.write("archive/new.txt", "moved")
        self.write("script", "inode=$(stat -c %i archive); mv archive data; test $(stat -c %i data) = $inode || exit")
        kill = {"at": "1s", "f": "kill", "for": "1s"}
        for options in ["--doublecheck"], ["--seeds-per-start", 2]:
            self.assertEqual(self.found(". ./script", *options, faults=[kill]), ["old", "old moved"])

    def test_each_listed_difference_has_a_hint(self):
        os.mkdir(self.path("lib"))
        os.link(self.path("server"), self.path("other-name"))
        for code, hint in [("open('server', 'a'); 1 / 0", "the other names keep the old content"),
                           ("os.link('old.txt', '/tmp/new')", "Keep both files in the project"),
                           ("os.open('lib', 0); os.rename('lib', 'new')", "Close it first"),
                           ("os.link('old.txt', 'new'); 1 / 0", "may not share locks")]:
            with self.subTest(code):
                done = self.gyre("run", "--seed", 1, "--", "/usr/bin/python3", "-c", f"import os; {code}", status=1)
                self.assertIn(hint, " ".join((done.out + done.err).split()))

    def test_a_setup_adds_and_removes_files(self):
        self.assertEqual(self.found("", "--setup", f"app={WRITES}"), ["changed new"])
        os.mkdir(self.path("data"))
        self.write("data/new.txt", "stale")
        self.assertEqual(self.found("", "--setup", "app=rm -r old.txt data && mkdir data"), [""])

    def test_a_script_finds_the_programs_of_the_callers_path(self):
        os.makedirs(self.path("venv/bin"))
        self.write("venv/bin/launcher", "#!/bin/sh\nexec helper\n", 0o755)
        shutil.copy(self.path("server"), self.path("venv/bin/helper"))
        env = {**os.environ, "PATH": f"{self.scratch}/venv/bin:{os.environ['PATH']}"}
        for command in "launcher", "true && launcher":
            done = self.gyre("test", "--files", ".", "--service", f"a={command}", "--client", "true", env=env, status=0)
            self.assertNotIn("PATH", done.out)

    def test_a_service_without_its_files_names_the_option(self):
        done = self.gyre("test", "--service", "app=sh -c 'test -d lib'", "--client", "true", status=1)
        self.assertIn("--files .", " ".join((done.out + done.err).split()))

    def test_many_services(self):
        for count, status in (35, 0), (254, 254):
            services = [f"--service=w{i}=sleep 1000" for i in range(count)]
            done = self.gyre("test", *services, "--client", "true", "--serve-as", "root", status=status)
        self.assertIn("254 addresses", done.err)

    def test_tests_share_services_by_name(self):
        shared = 'service.db = "a"\nservice.app = "b"\n'
        self.write("gyre.toml", f'{shared}[one]\n[two]\nservice.db = "c"\nservice.web = "d"\n[setup]\nrate = 3\n')
        tests = self.gyre("test", status=254).out.replace("--service ", "")
        self.assertRegex(tests, r"one +db=a app=b\n +two +db=c app=b web=d\n +setup +db=a app=b --rate 3")


class Edits(ProjectCase):
    def sweep_during(self, edit, script, status):
        """Makes the edit once a seed has finished."""
        with contextlib.suppress(FileNotFoundError):
            os.remove(self.path("out"))
        words = ["--files", ".", "--service", "app=sleep 1000", "--client", f"sh -c '{script}'", "--doublecheck"]
        command = [runs.GYRE, "sweep", *words, "--time-budget", "100", "--jobs", "1", "--out", "out"]
        with subprocess.Popen(command, cwd=self.scratch, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as sweep:
            self.wait_for_seeds(sweep, 1)
            subprocess.run(edit, shell=True, cwd=self.scratch, check=True)
            self.wait_for_seeds(sweep, self.read("out").count("\n") + 3)
            sweep.terminate()
            output = sweep.communicate()[0]
        self.assertEqual(sweep.returncode, status, output)
        self.assertEqual({json.loads(line)["status"] for line in self.read("out").splitlines()}, {0}, output)
        return output

    def wait_for_seeds(self, sweep, count):
        while sweep.poll() is None and not (os.path.exists(self.path("out")) and self.read("out").count("\n") >= count):
            time.sleep(0.01)

    def test_files_that_are_only_listed_stay_as_they_were(self):
        os.mkdir(self.path("lib"))
        self.write("lib/a", "1")
        self.write("lib/b", "22")
        script = 'touch lib/own; test "$(stat -c %n=%s lib/* | xargs)" = "lib/a=1 lib/b=2 lib/own=0"'
        self.sweep_during("echo more >lib/c; mv lib/c lib/a; touch lib/d; mkdir lib/e; rm lib/b", script, status=130)

    def test_a_file_that_runs_read_stops_the_command(self):
        for edit in "echo new >old.txt", "rm old.txt", "cp -p server new; mv new old.txt":
            with self.subTest(edit):
                self.write("old.txt", "old\n")
                self.assertRegex(self.sweep_during(edit, "grep -x old old.txt", status=254), r"gyre: \S*/old.txt changed")

    def test_a_file_with_the_same_bytes_has_not_changed(self):
        for edit in "touch old.txt", "echo old >old.txt", "cp old.txt new; rm old.txt; mv new old.txt":
            with self.subTest(edit):
                self.sweep_during(edit, "grep -x old old.txt", status=130)

    def test_prepare_may_change_files(self):
        self.gyre("run", "--seed", 1, "--prepare", "echo new >old.txt", "--", "grep", "new", "old.txt", status=0)


class Replays(ProjectCase):
    def test_a_replay_has_the_current_setup(self):
        test = '[default]\nfiles = ["."]\nclient = "sleep 9"\nservice.app = "sleep 3; grep new old.txt && sleep 99"\n'
        self.write("gyre.toml", test)
        self.gyre("test", "--seed", 1, status=1)
        self.gyre("save", "store/latest", "seeds/a.json", "--regression", "--nearby", 0, status=0)
        self.write("gyre.toml", test + 'setup.app = "echo new >old.txt"\n')
        for place in "store/latest", "seeds/a.json":
            self.assertIn("the test in gyre.toml", self.gyre("replay", place, "--nearby", 1, status=0).out)
            self.gyre("replay", place, "--as-recorded", status=1)

    def test_a_seed_file_works_where_it_lies(self):
        self.write("fails", "#!/bin/sh\nsleep 1; exit 3\n", 0o755)
        self.write("gyre.toml", '[default]\nclient = "sleep 9"\nservice.app = "./fails"\n')
        outside = self.enterContext(tempfile.TemporaryDirectory(dir=os.path.dirname(self.scratch)))
        for command in ["test", "--seed", 1], ["run", "--seed", 1, "--", "./fails"]:
            self.gyre(*command, status=1)
            self.gyre("save", "store/latest", place := "seeds/old/a.json", "--regression", "--nearby", 0, status=0)
            for new in "seeds/old/deep/a.json", "seeds/a.json", "a.json", "other/a.json", f"{outside}/a.json":
                with self.subTest(command=command[0], place=new):
                    os.renames(self.path(place), self.path(place := new))
                    self.assertIn("Reproduced", self.gyre("replay", place, status=1).out)

    def test_a_build_may_print_its_old_path(self):
        os.mkdir(self.path("app"))
        self.write("app/fails", f"#!/bin/sh\necho built in {self.scratch}/app; echo error: no luck; exit 3\n", 0o755)
        self.scratch, top = self.path("app"), self.scratch
        self.gyre("run", "--seed", 1, "--", "./fails", status=1)
        self.gyre("save", "store/latest", "seeds/a.json", "--nearby", 0, status=0)
        self.scratch = shutil.move(self.scratch, f"{top}/renamed")
        self.gyre("replay", "seeds/", status=0)

    def test_a_seed_file_runs_the_programs_of_the_current_path(self):
        for name, text in ("old", "sleep 1; exit 3"), ("new", "sleep 99"):
            directory = self.enterContext(tempfile.TemporaryDirectory(dir=os.path.dirname(self.scratch)))
            self.write(f"{directory}/worddb", f"#!/bin/sh\n{text}\n", 0o755)
            setattr(self, name, {**os.environ, "PATH": f"{directory}:{os.environ['PATH']}"})
        self.write("gyre.toml", '[default]\nclient = "sleep 9"\nenv = ["PATH"]\nservice.db = "name=db; word$name"\n')
        for test in [], ["--client", "sleep 9", "--service", "db=true && worddb"]:
            with self.subTest(test):
                self.assertIn("status 3", self.gyre("test", *test, "--seed", 1, env=self.old, status=1).out)
                self.gyre("save", "store/latest", seed := f"{len(test)}.json", "--regression", "--nearby", 0, env=self.old, status=0)
                self.assertIn("Reproduced", self.gyre("replay", seed, env=self.old, status=1).out)
                self.gyre("replay", seed, "--nearby", 0, env=self.new, status=0)

    def test_a_mistyped_seed_file_is_named(self):
        os.mkdir(self.path("seeds"))
        self.write("seeds/lost.json", "{}")
        self.assertIn("the closest match is seeds/lost.json", self.gyre("replay", "seeds/lots.json", status=254).err)
        for command in "explain", "journal", "shrink":
            self.assertIn("no stored run in seeds/;", self.gyre(command, "seeds/", status=254).err)

    def test_a_replay_names_a_listed_directory_that_has_changed(self):
        self.gyre("run", "--seed", 1, "--", "sh", "-c", "for name in *; do sleep 1; done; false", status=1)
        os.mkdir(self.path("unrelated"))
        done = self.gyre("replay", status=1)
        self.assertIn("the names in SCRATCH,", " ".join((done.out + done.err).split()))

    def test_a_native_start_of_python_does_not_change_a_run(self):
        os.mkdir(self.path("package"))
        self.write("package/__init__.py", "")
        script = ["/usr/bin/python3", "-c", "import os, package; print(os.listdir('package'), os.stat('package'))"]

        def call_digests():
            self.gyre("run", "--seed", 1, "--date", "2030-01-01", "--", *script, status=0)
            return [node["call_digest"] for node in json.loads(self.read("store/latest/run.json"))["nodes"]]

        os.mkdir(self.path("store"))
        before = call_digests()
        subprocess.run(script, cwd=self.scratch, check=True, capture_output=True, env={})
        self.assertTrue(os.listdir(self.path("package/__pycache__")))
        self.assertEqual(call_digests(), before)

    def test_only_a_changed_program_gets_a_new_date(self):
        check = ["--", "sh", "-c", "cat old.txt; test $(date +%Y) -gt 2020"]
        for date, status in ("2020-01-01T00:00+", 0), ("2020-01-01T00:00", 1):
            self.gyre("run", "--seed", 1, "--date", date, *check, status=1)
            self.gyre("replay", status=1)
            self.write("old.txt", date)
            self.gyre("replay", "--nearby", 1, status=status)

    def test_a_pack_takes_blank_variables_from_the_caller(self):
        env = {**os.environ, "SHOP_REGION": "north-harbour"}
        self.gyre("run", "--seed", 1, "--", self.write("check", "#!/bin/sh\nexit 1\n", 0o755), env=env, status=1)
        env["GYRE_IMAGES"] = f"{self.scratch}-images"
        self.addCleanup(shutil.rmtree, env["GYRE_IMAGES"], ignore_errors=True)
        self.gyre("pack", "store/latest", "a.pack", env=env, status=0)
        self.write("check", '#!/bin/sh\ntest "$SHOP_REGION" = north-harbour\n', 0o755)
        self.gyre("replay", "a.pack", "--project", ".", "--nearby", 0, "--store", "store", env=env, status=0)
        self.assertIn("mixes a pack", self.gyre("pack", "store/latest", "b.pack", env=env, status=254).err)

    def test_an_old_program_does_not_clear_the_other_services(self):
        self.write("flaky", "#!/bin/sh\nsleep 5; test $(od -An -N1 -tu1 /dev/urandom) -lt 128 && sleep 99\n", 0o755)
        stack = ["--service", "db=./flaky", "--service", "app=./server", "--client", "sleep 5", "--seeds", "1-8"]
        self.assertIn("ran the new db", self.gyre("sweep", *stack, "--against", "./server", status=2).out)


class LargeFiles(runs.RunsTestCase):
    def test_the_first_write_is_one_system_call(self):
        """Its open copies the file, which takes long enough for gyre to suspect a spin loop."""
        self.write("large", "x" * (100 << 20))
        script = "import threading, time; threading.Thread(target=time.sleep, args=[1]).start(); open('large', 'r+')"
        self.gyre("run", "--seed", "1", "--", "/usr/bin/python3", "-S", "-c", script, status=0)
        done = self.gyre("replay", "--strace", "test", "--strict", status=0)
        self.assertEqual((done.out + done.err).count('"large", O_RDWR'), 1)


if __name__ == "__main__":
    unittest.main()
