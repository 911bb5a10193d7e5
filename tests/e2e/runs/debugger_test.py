#!/usr/bin/env python3
"""`gyre debug` with a real gdb, and the options of `gyre replay` that look into a run. The guide has more sessions."""

import errno
import os
import platform
import re
import shutil
import subprocess
import unittest

import runs
from golden import Message

GUIDE = os.path.join(runs.ROOT, "docs/guides/debugging")
# A server whose forked child crashes on the third byte that it receives, and its client.
SERVER = r"""#include <netinet/in.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>
int* slots[3] = {&(int){0}, &(int){0}, 0};
int main(void) {
  struct sockaddr_in address = {AF_INET, htons(80)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (void*)&address, sizeof address);
  listen(listener, 1);
  for (int count = 0;; ++count) {
    int connection = accept(listener, 0, 0), status;
    char byte;
    read(connection, &byte, 1);
    if (fork() == 0) exit(*slots[count]);
    wait(&status);
    if (status != 0) abort();
    close(connection);
  }
}
"""
CLIENT = r"""#include <netdb.h>
#include <unistd.h>
int main(void) {
  struct addrinfo* server;
  getaddrinfo("n0", "80", &(struct addrinfo){.ai_family = AF_INET}, &server);
  for (char letter = 'a'; letter <= 'c'; ++letter) {
    int connection = socket(AF_INET, SOCK_STREAM, 0);
    connect(connection, server->ai_addr, server->ai_addrlen);
    write(connection, &letter, 1);
    read(connection, &(char){0}, 1);
  }
}
"""
THREAD_LOCALS = r"""#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>
__thread int own = 1;
__thread _Alignas(64) char aligned[3];
void* work(void* unused) {
  own = 2;
  usleep(1000);
  close(99);
  abort();
}
int main(void) {
  pthread_t thread;
  pthread_create(&thread, 0, work, 0);
  chdir("/missing");
  pthread_join(thread, 0);
}
"""


@unittest.skipUnless(platform.machine() == "x86_64", "needs x86-64")
@unittest.skipUnless(shutil.which("gdb"), "gdb is not installed")
class Debugger(runs.RunsTestCase):
    def compile(self, name, text):
        self.write(f"{name}.c", text)
        subprocess.run(["cc", "-g", "-w", f"{name}.c", "-o", name, "-pthread"], cwd=self.scratch, check=True)

    def record_race(self):
        with open(f"{GUIDE}/count.c", encoding="utf-8") as file:
            self.compile("count", file.read())
        self.gyre("run", "--jobs", 1, "--", "./count", status=1)

    def session(self, *commands):
        """Checks that the run then ends as recorded."""
        words = [word for command in (*commands, "delete", *["continue"] * 3) for word in ("-ex", command)]
        done = self.gyre("debug", "--", "-batch", *words)
        Message("debugged-as-recorded").assert_in(done.out + done.err)
        return done.out, done.err

    def test_reverse_steps_retrace_forward_steps(self):
        self.record_race()
        # These instructions include a system call.
        show = 'printf "at %lx %lx\\n", $pc, $sp'
        self.write("steps", f"define walk\nset $i = 0\nwhile $i < 80\n$arg0\n{show}\nset $i = $i + 1\nend\nend\n")
        out, _ = self.session("source steps", "break mprotect", "reverse-continue", "delete", show, "walk stepi",
                              "walk reverse-stepi")
        places = re.findall(r"(?m)^at (.*)", out)
        self.assertEqual(len(places), 161)
        self.assertEqual(places, places[::-1])

    def test_conditions_and_watchpoints_work_in_both_directions(self):
        self.record_race()
        out, _ = self.session("break add if (long)amount == 20", "reverse-continue", "print (long)amount", "delete",
                              "reverse-continue", "watch count", "continue", "continue")
        self.assertIn("$1 = 20", out)
        self.assertEqual(sorted(re.findall(r"New value = (\d+)", out)), ["10", "20"])

    @runs.long
    def test_slow_run_goes_back_through_spare_replays(self):
        self.compile("slow", "#include <unistd.h>\nvoid tick(int round) {\n  usleep(10);\n}\nint main(void) {\n"
                     "  for (volatile int i = 0; i < 300000000; ++i) {}\n  for (int i = 0; i < 1500; ++i) tick(i);\n  return 1;\n}\n")
        self.gyre("run", "--seed", 1, "--", "./slow", status=1)
        out, _ = self.session("break tick", *["reverse-continue"] * 3, "continue")
        self.assertEqual(re.findall(r"tick \(round=(\d+)\)", out), ["1499", "1498", "1497", "1498"])

    def test_each_thread_has_its_own_thread_local_variables(self):
        self.compile("locals", THREAD_LOCALS)
        self.gyre("run", "--seed", 1, "--late", 0, "--", "./locals", status=1)
        show = ("print own", "print (int)errno")
        out, _ = self.session(*show, "thread 1", *show)
        self.assertEqual(re.findall(r"(?m)^\$\d = (\d+)", out), ["2", str(errno.EBADF), "1", str(errno.ENOENT)])

    def test_writes_are_refused(self):
        self.record_race()
        out, err = self.session("print count", "set var count = 30", "call (int)getpid()", "print count")
        self.assertRegex(out, r"\$1 = ([12]0)\n(?s:.*)\$2 = \1\n")
        self.assertIn("Cannot access memory", err)

    @runs.long
    def test_sender_in_another_program_over_tcp(self):
        self.compile("server", SERVER)
        self.compile("client", CLIENT)
        self.gyre("test", "--serve", "./server", "--client", "./client", "--node-count", 1, "--seed", 1, status=1)
        out, err = self.session("frame function main", "print count", "monitor processes", "monitor sender",
                                "frame function main", "print letter", "monitor goto 99 n9", "monitor failure")
        self.assertRegex(out, r"\$1 = 2\n(?s:.*)\$2 = 99 'c'")
        self.assertRegex(err, r"n0 +\d+ +server\ntest +\d+ +client")
        Message("no-such-node-to-debug").assert_in(err)

    def test_port(self):
        self.record_race()
        with subprocess.Popen([runs.GYRE, "debug", "--port", "0"], cwd=self.scratch, stdout=subprocess.PIPE, text=True) as stub:
            address = next(filter(None, (re.search(r"127\.0\.0\.1:\d+", line) for line in stub.stdout))).group(0)
            commands = f"-target-select remote {address}\n-break-insert add\n-exec-continue --reverse\n-gdb-exit\n"
            editor = subprocess.run(["gdb", "-q", "--interpreter=mi", "-iex", "set sysroot /", "count"], input=commands,
                                    cwd=self.scratch, capture_output=True, text=True, timeout=120, check=False)
            self.assertRegex(editor.stdout, r'\*stopped,reason="breakpoint-hit".*func="add"')
            self.assertEqual(stub.wait(timeout=60), 0)

    def test_missing_gdb(self):
        Message("gdb-not-found").assert_in(self.gyre("debug", ".", "--gdb", "no-gdb", status=254).err)

    @runs.wide
    @unittest.skipUnless(shutil.which("dlv") and shutil.which("go"), "Delve is not installed")
    def test_delve(self):
        subprocess.run(["go", "build", "-gcflags=all=-N -l", f"{GUIDE}/deposit.go"], cwd=self.scratch, check=True)
        self.gyre("run", "--jobs", 1, "--", "./deposit", status=1)
        # Delve checks a setting that only rr needs, so it gets a private copy.
        script = f'mount --bind {self.write("setting", "1")} /proc/sys/kernel/perf_event_paranoid && exec {shutil.which("dlv")} "$@"'
        self.write("dlv", f"#!/bin/sh\nexec unshare --map-root-user --mount sh -c '{script}' - \"$@\"\n", 0o755)
        done = subprocess.run([runs.GYRE, "debug", "--delve", "--", "--allow-non-terminal-interactive"], cwd=self.scratch,
                              env={**os.environ, "PATH": f"{self.scratch}:{os.environ['PATH']}"}, check=False, text=True,
                              input="break main.deposit\nrewind\nargs\nrewind\nargs\nexit\n", capture_output=True, timeout=60)
        self.assertEqual((sorted(re.findall(r"amount = (\d+)", done.stdout)), done.returncode), (["10", "20"], 0), done)


class LookIn(runs.RunsTestCase):
    @unittest.skipUnless(platform.machine() == "x86_64", "needs x86-64")
    def test_print_does_not_change_a_race(self):
        self.write("race.py", "import threading, time\ncount = 0\ndef add():\n    global count\n    seen = count\n    time.sleep(0.01)\n"
                   "    count = seen + 1\nthreads = [threading.Thread(target=add) for _ in 'ab']\n"
                   "[each.start() for each in threads]\n[each.join() for each in threads]\nassert count == 2\n")
        self.gyre("run", "--seed", 1, "--", "/usr/bin/python3", "-BS", "race.py", status=1)
        done = self.gyre("replay", "--print", "race.py:7=(seen, count)", "--print", "race.py:7=missing", "--print", "race.py:99=1",
                         "--strict", status=1)
        self.assertEqual(re.findall(r"race.py:7: \(seen, count\) = (.*)", done.out), ["(0, 0)", "(0, 1)"])
        self.assertIn("missing = <NameError", done.out)
        Message("reproduced").assert_in(done.out)
        Message("print-never-ran").assert_in(done.err)

    def assert_stacks(self, pattern, *command):
        self.gyre("run", "--seed", 1, "--", *command, status=0)
        self.assertRegex(self.gyre("replay", "--until", 2, "--stacks", status=0).out, pattern)

    def test_stacks_of_python(self):
        self.write("nap.py", "import threading, time\ndef nap():\n    time.sleep(3)\nthreading.Thread(target=nap).start()\n")
        self.assert_stacks(r"thread 0 (?s:.*)_shutdown at (?s:.*)thread 1 .*\n  nap at SCRATCH/nap.py:3\n", "/usr/bin/python3", "nap.py")

    @runs.languages
    def test_stacks_of_javascript_and_java(self):
        self.write("nap.js", "const nap = () =>\n  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000);\nnap();\n")
        self.assert_stacks(r"nap.js:2\n.*nap.js:3\n", "node", "nap.js")
        # V8 names an ES module by a URL, and a script in UTF-16.
        for name in "my nap 😀.mjs", "my%20nap 😀.js":
            self.write(name, self.read(self.path("nap.js")))
            self.assert_stacks(rf"{name}:2\n", "node", name)
        self.write("Nap.java", "class Nap {\n  public static void main(String[] a) throws Exception {\n    Thread.sleep(3000);\n  }\n}\n")
        subprocess.run(["javac", "Nap.java"], cwd=self.scratch, check=True)
        self.assert_stacks(r"at Nap.main\(Nap.java:3\)", "java", "-cp", ".", "Nap")

    def test_live_command_reaches_another_node(self):
        self.write("index.html", "served\n")
        self.gyre("test", "--serve", f"busybox httpd -f -h {self.scratch}", "--node-count", 2, "--client", "sleep 2", "--seed", 1, status=0)
        # The command's request can come in the middle of gyre's handshake, so one connection shows little.
        fetch = "n0=for i in $(seq 30); do busybox wget -qO- http://n1/ || exit; done"
        self.assertEqual(self.gyre("replay", "--until", 1, "--live", "--exec", fetch, status=0).out, "served\n" * 30)

    @runs.long
    def test_server_that_spins_at_the_end_is_not_valid(self):
        server = "sh -c 'busybox httpd; sleep 0.5; sleep 2 & (while :; do :; done); :'"
        self.gyre("test", "--serve", server, "--node-count", 1, "--client", "sleep 1", "--step-wall-limit", 4, "--seed", 1, status=2)
        Message("still-spinning").assert_in(self.read("store/latest/results.json"))


if __name__ == "__main__":
    unittest.main()
