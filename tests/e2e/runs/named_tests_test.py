#!/usr/bin/env python3
"""gyre.toml: what a name stands for, and each mistake in the file."""

import json
import os
import pathlib
import re
import subprocess
import unittest

import runs
from golden import Message

FILE = """workload = "echo"
bin = "echo/echo.py"
node-count = 2
time-limit = 0.3
env = { A = 1 }
args = ["-v", "a b"]

[echo]
seed = 7
seeds = "1-2"

[failures]
nodes = ["a"]
nemesis = ["slow", "clock"]
p-loss = 1e-5
env = ["B=x,y"]
doublecheck = true
fixed = false
"""
LIST = """The tests of gyre.toml:

  echo      --workload echo --bin echo/echo.py --node-count 2 --time-limit 0.3 --env A=1 --seed 7 -- -v 'a b'
  failures  --workload echo --bin echo/echo.py --time-limit 0.3 --env A=1 --nodes a --nemesis slow,clock \
--p-loss 0.00001 --env B=x,y --doublecheck -- -v 'a b'

Run one: gyre test echo
"""


class NamedTests(runs.RunsTestCase):
    def setUp(self) -> None:
        super().setUp()
        self.gyre("new", "python", "echo", status=0)
        self.write("gyre.toml", FILE)

    def test_list_however_the_file_was_saved(self) -> None:
        for encoding, newline in ("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-8", "\r"):
            pathlib.Path(self.path("gyre.toml")).write_bytes(FILE.replace("\n", newline).encode(encoding))
            self.assertEqual(self.gyre("test", status=254).out, LIST)
        pathlib.Path(self.path("gyre.toml")).write_bytes(FILE.encode("utf-16"))
        self.assertRegex(self.gyre("test", status=254).err, r"gyre.toml: line 1 is not UTF-8 text;[^.]*iconv")

    def test_a_name_is_its_options(self) -> None:
        typed = self.gyre("test", "-w", "echo", "--bin", "echo/echo.py", "--node-count", 2, "--time-limit", 0.3, "--seed", 7)
        self.assertEqual(self.gyre("test", "-w", "echo", "--json", "echo", status=0).digest(), typed.digest())
        self.assertIn("2 seeds: 2 valid", self.gyre("sweep", "echo", status=0).out)
        Message("valid-run-twice").assert_in(self.gyre("sweep", "failures", "--seeds", "1-1", status=0).out)

    def test_what_is_typed_goes_first(self) -> None:
        self.gyre("test", "failures", "--node-count", 1, "--nemesis", "clock", "--env", "A=2", "--", "c", status=0)
        config = json.loads(self.read("store/latest/run.json"))["config"]
        self.assertEqual([config[key] for key in ("nodes", "nemesis", "args")], [["n0"], "clock", ["c"]])
        self.assertLessEqual({"A=2", "B=x,y"}, set(config["env"]))

    def test_a_printed_command_has_the_name_and_repeats_the_run(self) -> None:
        first = self.gyre("test", "failures", "--rate", 20, "--seed", "s3", status=0)
        words = re.search(r"Run it again: \S*gyre (.*)", first.out + first.err)[1]
        self.assertEqual(words, "test failures --seed s3 --rate 20")
        self.assertEqual(self.gyre(*words.split(), status=0).digest(), first.digest())
        os.rename(self.path("echo"), self.path("other"))
        other = self.gyre("replay", "--bin", "other/echo.py", status=0)
        self.assertNotIn("test failures", other.out + other.err)

    def test_example_of_the_help(self) -> None:
        self.write("gyre.toml", "\n".join(re.findall(r"^  .*", self.gyre("help", "gyre.toml", status=0).out, re.M)).replace("default", "calm"))
        self.assertIn("--nemesis kill,partition --seeds 1-100 -- --level 3\n", self.gyre("sweep").out)

    def test_the_file_of_a_directory_above_is_named(self) -> None:
        self.write("gyre.toml", FILE)
        os.makedirs(self.path("src/deep"))
        done = subprocess.run([runs.GYRE, "test", "a"], cwd=self.path("src/deep"), capture_output=True, text=True,
                              check=False)
        Message("run", scratch=os.path.realpath(self.scratch)).assert_in(done.stderr)

    def test_mistakes(self) -> None:
        for text, complaint in (
                ("[b]\n[c]", Message("no-such-named-test")),
                ("rate = 1", Message("no-test-each-begins")),
                ("[a]\nnode_count = 3", Message("line-no-option-node")),
                ("w = 'echo'\n[a]", Message("line-no-option-nearest")),
                ("[a]\nseeds = [1, 9]", Message("line-seeds-takes-one")),
                ("[a]\nfixed = 'yes'", Message("line-fixed-yes-neither")),
                ("[a]\nargs = '-v 3'", Message("line-args-list-such"))):
            self.write("gyre.toml", text)
            self.assertEqual(self.gyre("test", "a", status=254).err, complaint)
        for text in "seeds = 1-100", "bin = ./a", "[a]", "[", "[=", "x = [}]", "latency = 5ms", "bin = “a”":
            self.write("gyre.toml", f"[a]\n{text}\n")
            Message("toml-line-not-toml").assert_in(self.gyre("test", "a", status=254).err)


if __name__ == "__main__":
    unittest.main(verbosity=2)
