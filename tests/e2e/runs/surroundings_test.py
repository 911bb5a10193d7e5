#!/usr/bin/env python3
"""What a program misses as a node, the store among the user's files, and what is said of crashes and silence."""

import json
import os
import re
import shutil
import subprocess
import threading
import unittest

import runs
from golden import Message

NODE = """#!/usr/bin/env python3
import json, os, socket, sys
START
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    body.update(type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    if "echo" in body:
        ECHO
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
RUN = ("-w", "echo", "--nodes", "n1", "--time-limit", "1", "--bin", "app/node")
TEST = ("test", "--seed", "1", *RUN)


class WithNode(runs.RunsTestCase):
    def node(self, start: str = "", echo: str = "pass") -> None:
        os.makedirs(self.path("app/conf"), exist_ok=True)
        self.write("app/node", NODE.replace("START", start).replace("ECHO", echo), 0o755)

    def faults(self, *faults: dict) -> tuple[str, str]:
        return "--faults", self.write("faults", "\n".join(map(json.dumps, faults)))

    def shell(self, command: str) -> str:
        return subprocess.run(command, shell=True, cwd=self.scratch, capture_output=True, text=True, check=False).stdout


class Missed(WithNode):
    def hint(self, *words: str, **variables: str) -> str:
        return "".join(re.findall(r"^Hint: (.*(?:\n(?!Hint: ).+)*)", self.gyre(*words, env={**os.environ, **variables}, status=1).out, re.M))

    def test_file(self) -> None:
        self.node("open('conf/a b.json')")
        self.assertEqual(self.hint(*TEST), "")
        self.write("app/conf/a b.json", "1")
        for command in TEST, ("sweep", "--seeds", "1-2", *RUN):
            self.assertEqual(self.hint(*command), Message("conf-json-beside-program"))
        self.gyre(*TEST, "--files", "app/conf/", "--doublecheck", status=0)
        self.gyre("save", "store/latest", "app/seed.json", status=0)
        os.rename(self.path("app"), self.path("moved"))
        self.write("moved/conf/a b.json", "2")
        Message("recorded-moved-conf-json").assert_in(self.gyre("replay", "moved/seed.json", status=0).out)

    def test_copies_are_the_nodes_own(self) -> None:
        self.node("with open('data', 'r+') as f: print(f.read(), file=sys.stderr); f.write('b'); f.flush(); os.fsync(f)")
        self.write("data", "a", 0o400)
        faults = self.faults({"at": "1s", "f": "kill", "nodes": ["n1"]}, {"at": "2s", "f": "start", "files": "kept"},
                             {"at": "3s", "f": "kill", "nodes": ["n1"]}, {"at": "4s", "f": "start", "files": "wiped"})
        self.gyre(*TEST, "--files", "data", "--time-limit", 5, *faults, status=0)
        self.assertEqual((self.read("store/latest/node-logs/n1.log"), self.read("data")), ("a\nab\na\n", "a"))

    def test_copies_are_on_disk_and_have_virtual_times(self) -> None:
        self.node("print(os.stat('data'), os.stat('data').st_mtime_ns, open('data').read(), file=sys.stderr)")
        self.write("data", "whole")
        logs = []
        for mode in 0o600, 0o666:
            os.chmod(self.path("data"), mode)
            self.gyre(*TEST, "--files", "data", "--time-limit", 20, "--nemesis", "power", "--disk", "posix", status=0)
            logs.append(self.read("store/latest/node-logs/n1.log"))
        self.assertRegex(logs[0], r"^(.* whole\n){2,}$")
        self.assertEqual(*logs)

    def test_reads_outside_the_node_leave_no_trace(self) -> None:
        """They move a file's time of access, and the first one after a checkout is gyre's own."""
        self.node("import subprocess\n"
                  "print(os.stat(__file__).st_atime_ns, file=sys.stderr)\n"
                  "subprocess.run(['stat', '--format=%X', __file__], stdout=sys.stderr)\n"
                  "os.utime(__file__, (7, 8))\n"
                  "print(os.stat(__file__).st_atime, file=sys.stderr)")
        node, saved = self.path("app/node"), 10**18
        ended = threading.Event()

        def read_on() -> None:
            while not ended.wait(0.001):
                self.read("app/node")

        os.utime(node, ns=(saved + 10**15, saved))
        quiet = self.gyre(*TEST, status=0).digest(), self.read("store/latest/node-logs/n1.log")
        self.assertRegex(quiet[1], r"^1893455940000000000\n1893455940\n7.0\n$")  # a minute before the run
        os.utime(node, ns=(saved - 10**15, saved))  # the next read updates an access time that is this old
        reader = threading.Thread(target=read_on)
        reader.start()
        self.addCleanup(reader.join)
        self.addCleanup(ended.set)
        self.assertEqual(self.gyre(*TEST, status=0).digest(), quiet[0])
        self.assertEqual(self.read("store/latest/node-logs/n1.log"), quiet[1])

    def test_files_that_cannot_be_given(self) -> None:
        self.node()
        self.write("node", "x" * (2 << 20))
        for files, complaint in (
                ("none", Message("none-not-exist")),
                ("..", Message("holds-directory-name-files")),
                ("node,app/node", Message("app-node-name-another"))):
            self.assertEqual(self.gyre(*TEST, "--files", files, status=254).err, complaint)
        self.assertEqual(self.gyre(*TEST, "--files", "node", "--max-files", 1, status=254).err,
                         Message("starting-files-cannot-copy"))

    def test_variable(self) -> None:
        self.node(echo="os.environ['DB_URL']")
        self.assertEqual(self.hint(*TEST), Message("nodes-do-value-sets-one"))
        self.assertEqual(self.hint(*TEST, DB_URL="x"), Message("nodes-do-passes-one"))
        self.node("{}['LEADER']")
        self.assertEqual(self.hint(*TEST), "")

    def test_localhost(self) -> None:
        self.node("socket.create_connection(('localhost', 5432))")
        Message("localhost-node-not-machine").assert_in(self.hint(*TEST))

    def test_peers_that_refuse(self) -> None:
        self.node(echo="body.update(type='error', code=11, text='ConnectionRefusedError(111)')")
        Message("must-listen").assert_in(self.hint(*TEST, "--nodes", "n2"))

    def test_a_run_that_is_over_before_its_first_fault(self) -> None:
        self.node()
        test = (*TEST, "--time-limit", "0.01", "--nemesis", "kill")
        Message("before-first-fault").assert_in(self.gyre(*test, status=0).out)
        self.assertNotIn("Hint", self.gyre(*test, "--nemesis-interval", "1").out)

    def test_server(self) -> None:
        self.node("socket.create_server(('', 80)).accept()")
        Message("new-python-workload").assert_in(self.hint(*TEST))

    def test_server_behind_an_adapter(self) -> None:
        self.gyre("new", "python", "echo", "--server", ".", status=0)
        test = (*TEST, "--bin", "./echo-adapter.py")
        self.write("stand-in.py", "import os; os.environ['DB_URL']")
        self.assertIn("--env DB_URL=VALUE", self.hint(*test))
        self.write("stand-in.py", "import socket; socket.create_server(('', 80)).accept()")
        Message("adapter-prepare-never").assert_in(self.hint(*test))


class Store(WithNode):
    def test_the_users_own_stays_as_it_is(self) -> None:
        self.node(echo="body['echo'] = 0")
        for make in "mkdir store; touch store/a.go", "mkdir -p store/echo; touch store/echo/a.go", "touch store":
            before = self.shell(f"rm -rf store gyre-store; {make}; find store")
            out = self.gyre(*TEST, status=1).out
            Message("everything").assert_in(out)
            self.assertIn(" gyre-store/latest", out)
            Message("replay-store-echo").assert_in(self.gyre("explain", status=0).out)
            self.assertEqual(self.shell("find store"), before)

    @unittest.skipUnless(shutil.which("git"), "git is not installed")
    def test_git_sees_all_but_runs(self) -> None:
        self.node()
        self.gyre("sweep", "--seeds", "1-1", *RUN, status=0)
        self.gyre(*TEST, status=0)
        self.write("store/echo/a.go", "")
        self.assertEqual(self.shell("git init -q; git status --porcelain -uall"), "?? app/node\n?? store/echo/a.go\n")

    def test_replay_says_how_to_explain_the_new_run(self) -> None:
        self.node(echo="body['echo'] = 0")
        self.gyre(*TEST, status=1)
        self.node(echo="sys.exit(7)")
        for words in ("--bin", "app/node"), ():
            out = self.gyre("replay", *words, status=1).out
            Message("everything").assert_not_in(out)
        Message("ended-exit-3").assert_in(self.shell(re.search(r": (gyre .*; gyre explain)\n", out).group(1)))

    def test_doublecheck_names_the_file_that_changed(self) -> None:
        self.node(echo=f"body['more'] = open({self.edited_file()!r}).read()")
        self.assertEqual(re.findall(r": (SCRATCH/\S*)", self.gyre(*TEST, "--doublecheck", status=254).err),
                         ["SCRATCH/changing"])


class Explained(WithNode):
    def explain(self, *words: object) -> str:
        self.gyre(*TEST, *words)
        return self.gyre("explain", status=0).out

    def test_the_error_and_not_what_follows_it(self) -> None:
        for error, rest in (
                ("TypeError: no text", "    at f (/a.js:5:4)\n\nNode.js v20.2.0"),
                ("Error: ENOENT", "    at f (/a.js:5:4) {\n  errno: -2\n}\n\nNode.js v20.2.0"),
                ("Caused by: java.io.IOException", "\tat A.main(A.java:3)\n\t... 2 more"),
                ("panic: nil map", "\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:5 +0x2e"),
                ("no leader", "note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace"),
                ("a.rb: no (RuntimeError)", "\tfrom a.rb:2:in `<main>'")):
            self.node(echo="sys.exit(%r)" % f"starts\n{error}\n{rest}")
            Message("error-logged", error=error).assert_in(self.explain())
            self.assertEqual(json.loads(self.read("store/latest/run.json"))["result"]["site"], f"exit 1: {error}")

    def test_a_crash_that_an_earlier_release_stored_is_shrunk(self) -> None:
        self.node(echo=r"sys.exit('Error: no\n    at f\nNode.js v20')")
        self.gyre(*TEST, status=1)
        record = json.loads(self.read("store/latest/run.json"))
        record["result"].update(site="exit 1: Node.js v#", identity={"source": "exit 1", "message": "Node.js v#"})
        record.update(format=2, rules=59)
        self.write("store/latest/run.json", json.dumps(record))
        self.assertEqual(self.gyre("shrink").err, "")

    def test_commands_work_when_pasted(self) -> None:
        self.node(echo="sys.exit(7)")
        self.gyre(*TEST, status=1)
        Message("replay-store", gyre=runs.GYRE).assert_in(self.gyre("explain", env={"PATH": "/nowhere"}).out)

    def test_cause_of_timeouts(self) -> None:
        self.node(echo="body['in_reply_to'] = str(body['msg_id'])")
        Message("likely-cause-sent-sent").assert_in(self.explain())

    def test_message_that_init_waits_for(self) -> None:
        request = json.dumps({"src": "n1", "dest": "lin-kv", "body": {"type": "read", "key": 1, "msg_id": 1}})
        self.node(f"input(); print({request!r}, flush=True); input()")
        Message("message-lin-kv-still").assert_in(self.explain("--latency", "8s"))

    def test_pause_ends_with_a_kill(self) -> None:
        self.node("if os.path.exists('ran'): print('again', file=sys.stderr); sys.exit(1)\n"
                  "open('ran', 'w'); print('starts', file=sys.stderr)")
        told = self.explain(*self.faults({"at": "0.1s", "f": "pause", "nodes": ["n1"]}, {"at": "0.2s", "f": "kill", "nodes": ["n1"]},
                                         {"at": "0.3s", "f": "start", "files": "kept"}, {"at": "0.9s", "f": "resume"}))
        Message("fault-ends-pause").assert_in(told)


if __name__ == "__main__":
    unittest.main(verbosity=2)
