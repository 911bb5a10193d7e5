#!/usr/bin/env python3
"""`gyre sweep` without a name, --prepare, and the files that `gyre new` writes for a project."""

import json
import os
import pathlib
import re
import shutil
import tomllib
import unittest

import runs
from golden import Message

# A counter that is in memory repeats its ids after a restart. NEXT stands for the next id.
NODE = r"""#!/bin/bash
while read -r line; do
  [[ $line =~ \"src\":\"([a-z0-9]+)\".*\"type\":\"([a-z]+)\".*\"msg_id\":([0-9]+) ]]
  echo "{\"src\":\"n0\",\"dest\":\"${BASH_REMATCH[1]}\",\"body\":{\"type\":\"${BASH_REMATCH[2]}_ok\",\"in_reply_to\":${BASH_REMATCH[3]},\"id\":\"NEXT\"}}"
done
"""
FORGETFUL, CORRECT, CONSTANT = "$((++count))", "$EPOCHREALTIME", "1"
TESTS = """prepare = "cp source node && echo >>builds"
workload = "unique-ids"
bin = "./node"
node-count = 1
rate = 5
time-limit = 5

[default]
nemesis = ["kill"]
time-budget = 600
shrink-budget = 1
jobs = 1
"""
COMPOSE = """services:
  db: {image: postgres, ports: ["5432:5432"]}
  api: {image: shop, ports: ["80:8080"], depends_on: [db]}
  tests: {image: shop, depends_on: [api]}
"""


class BareSweep(runs.RunsTestCase):
    def project(self, next_id):
        self.write("gyre.toml", TESTS)
        self.write("source", NODE.replace("NEXT", next_id), 0o755)

    def test_from_a_bug_to_a_regression_test(self):
        self.project(FORGETFUL)
        result = self.gyre("sweep", "--json", status=1).json()
        self.assertEqual((result["status"], result["stage"], self.read("builds")), (1, "sweep", "\n"))
        [failure] = result["failures"]
        self.assertEqual((failure["group"], failure["count"]), ("duplicated", 1))
        self.assertEqual(os.path.realpath(self.path("store/latest")), os.path.realpath(self.path(result["shrunk"])))
        self.assertNotEqual(result["shrunk"], failure["store"])
        self.assertEqual(json.loads(self.read(result["seed_file"]))["expect"], {"valid": True, "anomaly": None})

        edited = self.read(result["seed_file"]).replace('"story": "', '"story": "Edited. ')
        self.write(result["seed_file"], edited)
        again = self.gyre("sweep", "--json", "--seeds", "1-3", status=1).json()
        self.assertEqual((again["seed_file"], again["known"], again["seeds"]["finished"]), (result["seed_file"], [result["seed_file"]], 3))
        self.assertEqual((len(os.listdir(self.path("seeds"))), self.read(result["seed_file"])), (1, edited))

        self.gyre("replay", "seeds", status=4)
        self.project(CORRECT)
        self.gyre("replay", "seeds", status=0)
        result = self.gyre("sweep", "--json", "--seeds", "1-2", status=0).json()
        self.assertEqual((result["failures"], result["seed_file"], result["exercised"]["seeds"]), ([], None, 2))

    def test_save_gives_any_test_these_steps(self):
        self.project(FORGETFUL)
        self.write("gyre.toml", TESTS.replace("[default]", "[crashes]"))
        self.assertIsNone(self.gyre("sweep", "crashes", "--json", "--stop-after", 1, status=1).json()["seed_file"])
        saved = self.gyre("sweep", "crashes", "--save", "--json", status=1).json()["seed_file"]
        self.assertEqual(self.gyre("sweep", "crashes", "--save", "--json", "--seeds", "1-1", status=1).json()["known"], [saved])
        self.assertIn("--save", self.gyre("sweep", "crashes", "--save", "--batch", 1, status=254).err)
        self.project(CORRECT)
        self.write("gyre.toml", TESTS.replace("[default]", "[crashes]"))
        Message("one-seed-fixed").assert_in(self.gyre("replay", "seeds", status=0).out)

    def test_save_needs_no_gyre_toml(self):
        self.write("node", NODE.replace("NEXT", CONSTANT), 0o755)
        result = self.gyre("sweep", "-w", "unique-ids", "--bin", "./node", "--node-count", 1, "--time-limit", 1, "--seeds", "1-1", "--save",
                           "--json", status=1).json()
        self.gyre("replay", result["seed_file"], status=1)

    def test_it_stops_at_a_failure_without_faults(self):
        self.project(CONSTANT)
        done = self.gyre("sweep", "--json", "-j1", "--p-loss=0.5", "--nemesis=kill", "--crash-at=call", "--stop-after", 2, status=1)
        self.assertNotIn("no effect", done.out + done.err)
        result = done.json()
        self.assertEqual((result["stage"], result["failures"][0]["group"], result["exercised"]), ("without-faults", "duplicated", None))
        config = json.loads(self.read("store/latest/run.json"))["config"]
        self.assertEqual((config["nemesis"], config["p-loss"], config["rate"]), ("", "0", "5"))
        self.gyre("replay", result["seed_file"], status=1)

    def test_reports_for_ci_cover_the_run_without_faults(self):
        self.project("CONFIDENTIAL")
        for options, is_quoted in ([], True), (["--redact"], False):
            done = self.gyre("sweep", "--junit", "junit.xml", "--ci", "github", "--shrink-budget", 0.1, *options, status=1)
            self.assertIn("<failure", self.read("junit.xml"))
            self.assertEqual("CONFIDENTIAL" in self.read("junit.xml"), is_quoted)
            self.assertIn("::error", done.out)
            shutil.rmtree(self.path("seeds"), ignore_errors=True)

    def test_it_reports_its_own_run_in_a_copied_store(self):
        self.project("$(kill $$)")
        self.gyre("test", "--seed", 1, "--store", "old", status=1)
        shutil.copytree(self.path("old"), self.path("store"))  # `latest` becomes a directory
        self.project(CONSTANT)
        result = self.gyre("sweep", "--json", status=1).json()
        for run in result["failures"][0]["store"], result["shrunk"]:
            self.assertEqual(json.loads(self.read(f"{run}/run.json"))["result"]["anomaly"], "duplicated")
        self.assertRegex(result["seed_file"], r"^seeds/duplicated-\w{8}\.json$")
        for command in ["test", "--seed", 1], ["sweep", "default", "--seeds", "1-1"]:
            self.assertRegex(self.gyre(*command, status=1).out, r"gyre explain store/unique-ids/")

    def test_it_reports_its_own_run_if_that_cannot_be_stored(self):
        self.project(CONSTANT)
        self.gyre("test", "--seed", 1, "-w", "echo", "--bin", "/bin/false", status=1)
        self.write("store/unique-ids", "")
        done = self.gyre("sweep", "--json", status=1)
        [failure] = done.json()["failures"]
        self.assertEqual((failure["group"], failure["store"]), ("duplicated", None))
        self.assertIn("INVALID  unique-ids", done.out)
        self.assertIn("--store", done.err)

    def test_a_replay_follows_the_checks_of_its_test(self):
        self.project(CONSTANT)
        self.gyre("test", "--seed", 1, status=1)
        self.gyre("save", "store/latest", "seeds/a.json", "--nearby", 0, status=0)
        self.write("gyre.toml", TESTS + 'parity = "maelstrom"\nmax-threads = 77\nlatency = 33\n')
        self.gyre("replay", "seeds/a.json", "--store", "again", status=1)
        config = json.loads(self.read("again/latest/run.json"))["config"]
        self.assertEqual((config["parity"], config["max-threads"], config["latency"]), ("maelstrom", 77, "10"))

    def test_a_new_failure_that_is_not_stored_is_not_a_known_one(self):
        self.project("$([[ $DIE ]] && kill $$; echo 1)")
        self.gyre("test", "--seed", 1, status=1)
        self.gyre("save", "store/latest", "seeds/a.json", "--nearby", 0, status=0)
        done = self.gyre("sweep", "--json", "--env", "DIE=1", "--store", "/dev/null/store", status=1)
        self.assertEqual((done.json()["known"], done.json()["seed_file"]), (["seeds/a.json"], None))
        self.assertNotIn("Only known failures", done.out)

    def test_the_advice_after_a_fix_keeps_the_typed_options(self):
        self.project(FORGETFUL)
        self.gyre("sweep", "--rate", 7, status=1)
        self.project(CORRECT)
        advice = self.gyre("replay", "seeds", "--nearby", 1, status=0).out
        self.assertIn("gyre sweep default --seeds 1-500 --rate 7\n", advice)

    def test_standard_faults_fit_the_nodes(self):
        self.project(CORRECT)
        for count, partition in (3, "partition,"), (1, ""):
            done = self.gyre("test", "--seed", 1, "--nemesis", "standard,clock", "--node-count", count)
            self.assertNotIn("no effect:", done.err)
            self.assertEqual(json.loads(self.read("store/latest/run.json"))["config"]["nemesis"],
                             f"child-process,clock,kill,lag,{partition}pause,reset,restart,slow")
        self.assertNotIn("majority", self.gyre("sweep", "default", "--seeds", "1-1", "--node-count", 1, "--fixed").out)
        self.write("store/latest/run.json", self.read("store/latest/run.json").replace("child-process,", "standard,"))
        self.assertIn("must list its kinds", self.gyre("replay", status=254).err)

    def test_a_named_sweep_takes_no_other_steps(self):
        self.project(CONSTANT)
        result = self.gyre("sweep", "default", "--json", "--seeds", "1-2", "--nemesis", "clock", "--fixed", status=1).json()
        self.assertEqual((result["stage"], result["failures"][0]["count"], result["shrunk"]), ("sweep", 2, None))
        self.gyre("test", "--seed", 1, status=1)
        self.assertFalse(os.path.exists(self.path("seeds")))

    def test_a_time_budget_needs_no_seeds(self):
        self.project(CORRECT)
        self.assertGreater(self.gyre("sweep", "default", "--json", "--time-budget", 1, status=0).json()["exercised"]["seeds"], 0)
        self.assertIn("--seeds", self.gyre("sweep", "default", "--batch", 2, status=254).err)
        self.assertIn("--shrink", self.gyre("sweep", "--shrink", "--batch", 2, "--seeds", "1-2", status=254).err)

    def test_a_failed_build_runs_nothing(self):
        self.project(CORRECT)
        self.gyre("test", "--seed", 1, status=0)
        self.gyre("save", "store/latest", "seeds/a.json", status=0)
        os.remove(self.path("source"))
        for words in ["sweep"], ["test"], ["replay", "seeds"], ["replay", "seeds/a.json"]:
            self.assertIn("--prepare", self.gyre(*words, status=254).err)
        self.gyre("replay", "seeds/a.json", "--bisect", status=125)
        self.gyre("replay", "store/latest", status=0)


class NewProject(runs.RunsTestCase):
    def default_test(self, path="gyre.toml"):
        return tomllib.loads(self.read(path))["default"]

    def test_an_existing_gyre_toml_is_kept(self):
        self.write("gyre.toml", "[mine]\n")
        printed = self.gyre("new", "go", "workload", status=0).out
        self.assertEqual(self.read("gyre.toml"), "[mine]\n")
        self.assertEqual(tomllib.loads(re.search(r"(?s)\[seats\].*?\n\n", printed)[0])["seats"]["workload"], "workload/seats")
        self.write("compose.yaml", COMPOSE)
        self.assertIn("gyre.toml", self.gyre("new", status=254).err)
        self.assertEqual(self.read("gyre.toml"), "[mine]\n")

    def test_compose_file(self):
        self.gyre("new", status=254)
        self.write("compose.yaml", "services: 5\n")
        self.assertIn("compose.yaml", self.gyre("new", status=254).err)
        self.write("compose.yaml", COMPOSE)
        self.write("compose.override.yaml", "services: {api: {user: nobody}}\n")
        self.gyre("new", status=0)
        self.assertEqual(self.default_test()["compose"], ["compose.yaml", "compose.override.yaml"])
        for language in "go", "java", "javascript", "python", "rust", "typescript":
            self.gyre("new", language, "workload", language, "--compose", "compose.yaml", status=0)
            test = self.default_test(f"{language}/gyre.toml")
            self.assertEqual((test["compose"], "serve" in test), (["../compose.yaml"], False))
            [workload] = pathlib.Path(self.path(language)).glob("[sS]eats.*")
            self.assertRegex(workload.read_text(), r'(?i)nodes.*"api"[])}]')
            self.assertIn("8080", workload.read_text())
        self.gyre("new", "python", "echo", "--compose", "compose.yaml", status=254)

    def test_skill(self):
        self.gyre("new", "skill", status=0)
        skill = self.read(".agents/skills/gyre/SKILL.md")
        fields = dict(line.split(": ", 1) for line in re.match(r"(?s)---\n(.*?)\n---\n", skill)[1].splitlines())
        self.assertEqual(fields["name"], "gyre")
        self.assertLessEqual(len(fields["description"]), 1024)
        self.assertNotRegex("\n".join(fields.values()), ": | #")  # Either would end a plain value of YAML.
        self.assertNotIn("<!--", skill)
        pages = re.findall(r"`([\w/-]+\.md)`", skill)
        self.assertGreater(len(pages), 3)
        self.assertEqual([page for page in pages if not os.path.exists(f"{runs.ROOT}/docs/{page}")], [])
        self.write(".agents/skills/gyre/SKILL.md", "mine")
        self.gyre("new", "skill", status=254)
        self.gyre("new", "skill", "elsewhere", status=0)
        self.assertEqual((self.read(".agents/skills/gyre/SKILL.md"), self.read("elsewhere/gyre/SKILL.md")), ("mine", skill))

    def test_a_library_of_another_protocol_version(self):
        self.gyre("new", "python", "workload", status=0)
        library = self.read("workload/gyre.py")
        for version, advice in (2, "Update gyre"), (0, "Update the library"):
            self.write("workload/gyre.py", library.replace('"version": 1', f'"version": {version}'))
            self.assertIn(advice, self.gyre("sweep", status=254).err)


if __name__ == "__main__":
    unittest.main()
