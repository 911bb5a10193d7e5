#!/usr/bin/env python3
"""A command does what it does in bash, in each option that takes one."""

import json
import os
import re
import shutil
import subprocess
import unittest

import runs

# Records what it got. It stays up the second time: a service has the files of its setup.
SERVER = r"""#!/bin/sh
[ -e "$PROJECT/got" ] && stays=yes
{ printf 'got:'; printf ' [%s]' "$@" "A=$A" "${PWD#"$PROJECT"}" "$(cat migrated 2>/dev/null)"; echo; } >>"$PROJECT/got"
cat "$PROJECT/got" >&2
[ -n "$IS_NATIVE" ] || [ -z "$stays" ] || sleep 999
"""
COMMANDS = [
    "./server a.conf 'two words' \"it's\" back\\ slash ''",
    "A=1 ./server a.conf",
    "A='1 2' B=3 ./server",
    "A=$PORT ./server",
    "A+=2 ./server",
    "env A=3 ./server",
    "./server a.conf \\\n  --port 80",
    "./server a.conf --na\\\nme",
    "\n  ./server a.conf\n",
    "./server a.conf # the server's port is 80",
    "# Starts the server.\n./server a.conf",
    "./server a.conf \\\n  # --debug\n",
    "./server a#b --url=http://db/x#top --pattern=*.none",
    './server "a\\$b" "\\"" "\\n" \'\\n\' \\$PORT',
    "./server --listen [::]:80 'jdbc:h2:db;MODE=MySQL' postgres://db/x?ssl=off",
    "./server Outer$Inner HEAD~1 100% a!b",
    "./server *.conf",
    "./server *.conf 2>&1",
    "./serv?r [ab].conf [^b].conf",
    "./server {a,b}.conf {1..3} n{0...2} {x}",
    "./server ~/home.conf dir=~/data --dir=~/data",
    "~/bin/server a.conf",
    "./server $(echo a.conf) `echo b.conf`",
    "./server \"$(printf '%s' 'a \"b')\"",
    "./server $PORT \"${PORT}\" '$PORT' $UNSET \"$UNSET\"",
    "./server ${CONF:-a b} ${PORT/8/9} ${#PORT} $((PORT + 1))",
    "./server $'a\\tb' $\"c\"",
    "./server a.conf >log </dev/null",
    ">log ./server a.conf",
    "./server <<<input",
    "./server <<END\n# It's no comment.\nEND",
    "./server \"$(cat <(echo a))\"",
    "./server a.conf 2>&1 | cat",
    "./server a.conf |& cat",
    "./migrate\n./server a.conf",
    "./migrate;./server a.conf",
    "./migrate&&./server a.conf",
    "./migrate &>log; ./server a.conf",
    "false || ./server a.conf",
    "./server a.conf; true",
    "./server a.conf & wait",
    "(./server a.conf)",
    "(cd lib; ../server a.conf; exit)",
    "{ ./migrate; ./server; }",
    "source ./activate && ./server a.conf",
    ". ./activate\n./server a.conf",
    "export A=2\n./server a.conf",
    "set -euo pipefail; ./server a.conf",
    "[[ -e a.conf ]] && ./server a.conf",
    "[ 1 == 1 ] && ./server a.conf",
    "cd lib && ../server ../a.conf",
    "pushd lib >/dev/null && ../server",
    "echo -e 'x\\ty' >migrated; ./server",
    "for name in a; do ./server $name.conf; done",
    "if [ -e a.conf ]; then ./server yes; else ./server no; fi",
    "case $PORT in 80) ./server http ;; *) ./server other ;; esac",
    "until ./migrate; do sleep 1; done; ./server",
    "serve() { ./server \"$@\"; }; serve a b",
    "words=(a 'b c'); ./server \"${words[@]}\"",
    "RUN=./server; eval $RUN a",
    "command ./server a",
    "cd . && command ./server",
    "exec ./server a",
    "time ./server a",
    "! ! ./server a",
    "ulimit -n 200 && umask 077 && ./server $(ulimit -n) $(umask)",
    "trap 'echo bye' EXIT; ./server",
    "shopt -s extglob\n./server !(a).conf",
    'sh -c "./server \\$0 $PORT" zero',
    "sh -c 'A=4 exec ./server \"$1\"' - \"one two\"",
]
STOPS_SLOWLY = """#!/bin/sh
trap 'sleep 0.2; echo stopped cleanly >&2; exit 0' TERM
while :; do sleep 100 & wait; done
"""
ENDS = '#!/bin/sh\nsleep 3\n[ "$1" = 7 ] && exit 7\nkill -SEGV $$\n'
ECHO = os.path.join(runs.NODES, "python/echo.py")


class StartCommands(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for directory in "project/lib", "home/bin":
            os.makedirs(self.path(directory))
        for name in "project/server", "home/bin/server":
            self.write(name, SERVER, 0o755)
        for name in "project/a.conf", "project/b.conf", "home/home.conf":
            self.write(name, "")
        self.write("project/migrate", "#!/bin/sh\necho yes >migrated\n", 0o755)
        self.write("project/activate", "export A=active\n")
        self.env = {**os.environ, "HOME": self.path("home"), "PORT": "80"}
        self.top, self.scratch = self.scratch, self.path("project")

    def start(self, *words, status=0):
        return self.gyre("test", *words, "--seed", 1, env=self.env, status=status)

    def got(self, node):
        return re.findall(r"(?m)^got:.*", self.read(f"store/latest/node-logs/{node}.log"))

    def got_from_bash(self, command):
        """The lines of two runs in one directory."""
        copy = shutil.copytree(self.scratch, f"{self.top}/copy", ignore=shutil.ignore_patterns("store"))
        for _ in range(2):
            subprocess.run(["bash", "-c", command], cwd=copy, env={**self.env, "PROJECT": copy, "IS_NATIVE": "1"},
                           stdin=subprocess.DEVNULL, capture_output=True, check=True)
        lines = self.read(f"{copy}/got").splitlines()
        shutil.rmtree(copy)
        return lines

    def compare(self, commands):
        for command in commands:
            with self.subTest(command):
                native = self.got_from_bash(command)
                self.assertEqual(len(native), 2)
                self.start("--files", ".", "--setup", f"app={command}", "--service", f"app={command}", "--client", f"c={command}",
                           "--env", "PORT", "--env", "HOME", "--env", f"PROJECT={self.scratch}", "--serve-as", "root")
                self.assertEqual((self.got("app"), self.got("c")), (native, native[:1]))

    def test_some_commands_run_as_in_bash(self):
        self.compare(COMMANDS[::5])

    @runs.long
    def test_the_other_commands_run_as_in_bash(self):
        self.compare([command for i, command in enumerate(COMMANDS) if i % 5])

    def test_a_redirection_changes_no_argument_in_an_empty_directory(self):
        lines = []
        for ending in "", " 2>&1":
            self.write("show", '#!/bin/sh\nprintf "[%s]" got: "$@" >&2; echo >&2; sleep 999\n', 0o755)
            self.start("--service", f"app=./show a.conf {{peers}} 'x {{peers}}' {{node}}{ending}", "--client", "true")
            lines.append(self.read("store/latest/node-logs/app.log"))
        self.assertEqual(lines, [f"[got:][{self.scratch}/a.conf][][x ][app]\n"] * 2)

    def test_a_script_may_use_its_copies_and_write_new_files(self):
        self.start("--service", "app=echo '*' > a.conf; sleep 999", "--client", "true")
        self.start("--files", "a.conf", "--service", "app=echo a.conf >&2; cat a.conf && sleep 999", "--client", "true")
        self.assertEqual(self.read("store/latest/node-logs/app.log"), "a.conf\n")

    def test_sigterm_reaches_the_server(self):
        self.write("slow", STOPS_SLOWLY, 0o755)
        self.write("start.sh", "#!/bin/sh\n./slow\n", 0o755)
        self.write("faults", json.dumps({"at": "1s", "f": "stop", "for": "1s", "nodes": ["app"]}))
        for command in ("cd . && A=1 ./slow 2>&1", "(true; ./slow; exit)", "./slow & wait", "f() { ./slow; }; f | cat", "./start.sh",
                        "while :; do ./slow; done"):
            with self.subTest(command):
                done = self.start("--files", ".", "--service", f"app={command}", "--client", "sleep 4", "--faults", "faults")
                self.assertIn("stopped cleanly", self.read("store/latest/node-logs/app.log"))
                again = re.search(r"Run it again: (.*)", done.out)[1]
                self.assertIn(done.digest(), subprocess.getoutput(f"cd {self.scratch} && {again}"))

    def test_the_status_is_that_of_the_server(self):
        self.write("ends", ENDS, 0o755)
        for argument, anomaly, source in ("7", "exit", "exit 7"), ("crash", "signal", "SIGSEGV"):
            for form in "{}", "{} >log", "(cd .; {}; exit)", *(["{} | cat", "{} & wait", "{}; true"] if argument == "crash" else []):
                with self.subTest(argument=argument, form=form):
                    result = self.start("--files", ".", "--service", "app=" + form.format(f"./ends {argument}"), "--client", "sleep 9",
                                        "--json", status=1).json()
                    self.assertEqual(result["anomaly"], anomaly)
                    self.assertIn(source, result["site"])

    def test_the_other_options_use_bash_too(self):
        self.gyre("new", "python", "workload", ".", status=0)
        self.write("rules.py", "import gyre\n\n\nclass Rules(gyre.Workload):\n    def check_events(self, events):\n        pass\n\n\ngyre.main(Rules)\n")
        self.start("--prepare", "[[ -e a.conf ]] && touch {x,y}.made", "--service", "app=./seatd.py $((7999 + 1))", "--time-limit", 1,
                   "-w", "cd lib && ../seats.py", "--properties", "true && python3 rule?.py")
        self.assertTrue(os.path.exists(self.path("y.made")))
        self.start("-w", "echo", "--bin", ECHO, "--node-count", 2, "--node", f"n1={ECHO} 2>/dev/null", "--time-limit", 1)
        self.assertIn("n0 2", self.gyre("replay", "--until", 0.5, "--exec", "n0=echo $(hostname) $((1 + 1)) $BASH", status=0).out)

    def test_a_command_that_cannot_work_is_rejected(self):
        for command, words in (("./server 'a", "bash cannot read"), ("./server\n  --port 80", "backslash"),
                               ("./migrate; ./server", "--files ."), ("./server *.conf", "--files ."), ("cd lib; ls", "--files ."),
                               ("./server ~/home.conf", "--env HOME"), ("# none", "names no program")):
            with self.subTest(command):
                self.assertIn(words, " ".join(self.start("--service", f"app={command}", "--client", "true", status=254).err.split()))


class Replicas(runs.RunsTestCase):
    def test_serve_is_a_service_with_replicas(self):
        self.gyre("new", "python", "workload", ".", status=0)
        for faults in "kill", "standard":
            results = []
            for server in ["--serve", "./seatd.py 8000", "--nodes", "a"], ["--service", "a=./seatd.py 8000"]:
                results.append(self.gyre("test", "-w", "./seats.py", *server, "--nemesis", faults, "--time-limit", 2, "--seed", "s2",
                                         "--setup", "a=touch made", "--supervise", "a", "--json").json()["digest"])
                config = json.loads(self.read("store/latest/run.json"))["config"]
                results.append([config[name] for name in ("init-timeout", "nemesis-schedule", "faults")])
            self.assertEqual(results[:2], results[2:])


if __name__ == "__main__":
    unittest.main()
