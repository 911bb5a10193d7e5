#!/usr/bin/env python3
"""A server's start command does what it does in bash, or gyre says that it does not."""

import os
import subprocess
import unittest

import runs

# A server that prints what it got. It starts only if its first argument is a file.
SERVER = """#!/bin/sh
[ -e "$1" ] || exit 3
{ printf 'got:'; printf ' [%s]' "$@" "A=$A" "${PWD##*/}" "$(cat migrated 2>/dev/null)"; echo; } >&2
[ -n "$IS_NATIVE" ] || sleep 999
"""
AS_IN_BASH = [
    "./server a.conf 'two words' \"it's\" back\\ slash ''",
    "A=1 ./server a.conf",
    "./migrate\n./server a.conf",
    "./server a.conf \\\n  --port 80",
    "./server a.conf --na\\\nme",
    "source ./activate && ./server a.conf",
    "source ./activate; ./server a.conf",
    ". ./activate\n./server a.conf",
    "export A=2\n./server a.conf",
    "set -o pipefail; ./server a.conf",
    "[[ -e a.conf ]] && ./server a.conf",
    "cd lib && ../server ../a.conf",
    "./server ~/home.conf",
    "~/bin/server a.conf",
    "./server *.conf",
    "./serv?r a.conf",
    "./server {a,b}.conf",
    "./server $(echo a.conf)",
    "./server `echo a.conf`",
    "./server a.conf $PORT \"${PORT}\" '$PORT'",
    "./server ${CONF:-a.conf}",
    "./migrate &>log; ./server a.conf",
    "./server a.conf >log </dev/null",
    "./server a.conf # the server's port is 80",
    "# Starts the server.\n./server a.conf",
    "./migrate;./server a.conf",
    "./migrate&&./server a.conf",
    "(./server a.conf)",
    "./server a.conf \\\n  # --debug\n",
    "cd lib && ../server ~/home.conf",
    "true && ./server {a,b}.conf",
    "for name in a; do ./server $name.conf $UNSET; done",
    "./server a.conf --url=http://db/x#top --pattern=*.none",
]
# These have always started with the words as they are typed.
WITH_A_NOTE = {"./server a.conf *.conf": "*.conf", "./server a.conf ~/data": "~/data", "./server a.conf $UNSET": "$UNSET",
               "./server a.conf a;b": "a;b", "./server a.conf #top": "#top"}
# These have always started in /bin/sh.
WITH_A_NOTE_ON_SH = {'echo -e x >log; ./server a.conf': "-e", '[ 1 == 1 ]; ./server a.conf': "==",
                     "true && ./server a.conf {1..3}": "{1..3}", "true && ./server [^b].conf": "[^b].conf",
                     "A=1; A+=2; ./server a.conf": "A+=2", "./server a.conf $UID 2>&1": "$UID",
                     "true && ./server a.conf dir=~/data": "~", "./server a.conf $PORT $IN_TERMINAL": "$IN_TERMINAL"}


class StartCommands(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for directory in "lib", "home/bin":
            os.makedirs(self.path(directory))
        for name in "server", "home/bin/server":
            self.write(name, SERVER, 0o755)
        for name in "a.conf", "b.conf", "home/home.conf":
            self.write(name, "")
        self.write("migrate", "#!/bin/sh\necho yes >migrated\n", 0o755)
        self.write("activate", "export A=active\n")
        self.env = {**os.environ, "HOME": self.path("home"), "IN_TERMINAL": "1"}

    def start(self, command, status=0):
        return self.gyre("test", "--files", ".", "--service", f"app={command}", "--env", "PORT=80", "--client", "true",
                         "--seed", 1, env=self.env, status=status)

    def got(self):
        return self.read("store/latest/node-logs/app.log")

    def test_commands_run_as_in_bash(self):
        for command in AS_IN_BASH:
            with self.subTest(command):
                native = subprocess.run(["bash", "-c", f"{command}\nrm -f migrated log"], cwd=self.scratch, text=True,
                                        env={**self.env, "PORT": "80", "IS_NATIVE": "1"}, capture_output=True, check=True)
                self.assertIn("got: ", native.stderr)
                self.assertNotIn("--service:", self.start(command).err)
                self.assertEqual(self.got(), native.stderr)

    def test_a_word_that_a_shell_would_change_gets_a_note(self):
        for command, word in WITH_A_NOTE.items():
            with self.subTest(command):
                self.assertIn(f"gets {word} as it is", " ".join(self.start(command).err.split()))
                self.assertIn(f"[{word}]", self.got())

    def test_a_word_that_only_bash_would_change_gets_a_note(self):
        for command, word in WITH_A_NOTE_ON_SH.items():
            with self.subTest(command):
                self.assertIn(f" {word} ", " ".join(self.start(command).err.split()))

    def test_options_on_further_lines_belong_to_the_command(self):
        self.assertNotIn("--service:", self.start("./server a.conf\n  --port 80").err)
        self.assertIn("[--port] [80]", self.got())

    def test_a_missing_variable_is_not_the_fault_of_the_server(self):
        self.assertIn("--env CONF=", self.start("./server $CONF", status=254).err)


if __name__ == "__main__":
    unittest.main()
