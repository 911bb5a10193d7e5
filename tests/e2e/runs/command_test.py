#!/usr/bin/env python3
"""`gyre run`: what a command finds, how its failures are caught, repeated and explained, and bad input."""

import json
import os
import platform
import re
import shutil
import socket
import subprocess
import tempfile
import sys
import unittest
import xml.etree.ElementTree as ElementTree

import runs
from golden import Message

PYTHON = "/usr/bin/python3"
DATE = ("--date", "2031-05-17")
counts_bytecodes = unittest.skipUnless(platform.machine() == "x86_64", "bytecodes are counted on x86-64")

SLEEPS = """import sys, threading, time
done = threading.Event()
def work():
    time.sleep(0.01)
    done.set()
threading.Thread(target=work).start()
if sys.argv[1:] == ["fixed"]:
    done.wait()
else:
    time.sleep(0.09)
assert done.is_set(), "not done"
"""
LOSES_UPDATES = """import threading
count = 0
def plus_one(value):
    return value + 1
def work():
    global count
    for _ in range(200):
        count = plus_one(count)
threads = [threading.Thread(target=work) for _ in range(4)]
for thread in threads: thread.start()
for thread in threads: thread.join()
assert count == 800, "lost updates"
"""
SPINS = """import signal, threading, time
stop, rounds = False, 0
def spin():
    global rounds
    while not stop:
        rounds += 1
thread = threading.Thread(target=spin)
thread.start()
time.sleep(0.02)
stop = True
thread.join()
rings = []
signal.signal(signal.SIGPROF, lambda *_: rings.append(1))
signal.setitimer(signal.ITIMER_PROF, 0.01)
while not rings:
    rounds += 1
print(rounds)
"""
# The last thread to die frees the memory. That takes long enough for gyre to check the dead leader for a spin loop.
DIES_SLOWLY = """import os, signal, threading, time
for _ in range(5):
    if os.fork() == 0:
        memory = bytearray(b"x") * 200_000_000
        for _ in range(8):
            threading.Thread(target=time.sleep, args=(100,)).start()
        os.kill(os.getpid(), signal.SIGTERM)
    print(os.wait()[1], flush=True)
"""
WAKES_READER = """#include <pthread.h>
#include <unistd.h>
static int ends[2];
static volatile int ready;
static void* Read(void*) {
  char byte;
  return read(ends[0], &byte, 1) == 1 && ready ? nullptr : ends;
}
int main() {
  pthread_t reader;
  if (pipe(ends) != 0 || pthread_create(&reader, nullptr, Read, nullptr) != 0) return 2;
  usleep(1000);
  if (write(ends[1], "x", 1) != 1) return 2;
  ready = 1;
  void* failed;
  pthread_join(reader, &failed);
  return failed != nullptr;
}
"""
# Prints the same natively.
AS_ON_LINUX = """import ctypes, errno, os, signal, socket, struct, time
def refusal(address):
    try:
        socket.socket().bind(address)
    except OSError as error:
        return errno.errorcode[error.errno]
print("foreign address", refusal(("192.0.2.1", 9123)))
for change in (lambda: os.chown("probe.py", 0, 0), lambda: os.setgid(0), lambda: os.setuid(0)):
    try:
        change()
    except OSError as error:
        print("to root", errno.errorcode[error.errno])

open("old", "w").close()
os.utime("old", (-1.25, -1.25))
print("before 1970", os.stat("old").st_mtime)
print("by statx", os.popen("TZ=UTC stat --format=%y old").read())

libc = ctypes.CDLL(None)
os.mkdir("watched")
watch = libc.inotify_init()
libc.inotify_add_watch(watch, b"watched", 0x104)  # IN_CREATE, IN_ATTRIB
os.close(os.open("watched/new", os.O_CREAT | os.O_WRONLY))
events = os.read(watch, 4096)
print("events", hex(struct.unpack_from("iI", events)[1]), len(events))

def await_state(pid, state):
    while open(f"/proc/{pid}/stat").read().rpartition(")")[2].split()[0] != state:
        time.sleep(0.01)
    print(next(line for line in open(f"/proc/{pid}/status") if line.startswith("State")), end="")
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTSTP])
child = os.fork()
if child == 0:
    signal.sigwait([signal.SIGTSTP])
    os.kill(os.getpid(), signal.SIGSTOP)
await_state(child, "S")
os.kill(child, signal.SIGTSTP)
await_state(child, "T")
os.kill(child, signal.SIGKILL)
"""


# Java reads the start time of each child that it starts, and the child may have exited by then.
ZOMBIE = """import os
def stat(pid):
    return open(f"/proc/{pid}/stat").read().rpartition(")")[2].split()
child = os.fork() or os._exit(0)
os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
print(stat(child)[0], stat(child)[19] == stat("self")[19], stat(child)[20])
print(next(line for line in open(f"/proc/{child}/status") if line.startswith("State")), end="")
os.wait()
print(os.path.exists(f"/proc/{child}"))
"""


class CommandTestCase(runs.RunsTestCase):
    def assert_output(self, out, expected):
        """The command printed exactly this, and gyre added only that it succeeded."""
        self.assertEqual(out[:len(expected) + 1], expected + "\n")
        self.assertEqual(out[len(expected):], Message("command-ended-status"))

    def once(self, *command, options=(), status=0, env=None):
        """What the command prints with the first seed, and gyre after it."""
        return self.gyre("run", "--seed", 1, *options, "--", *command, status=status, env=env).out

    def search(self, *command, options=(), status=1):
        return self.gyre("run", *DATE, "--time-budget", 600, *options, "--", *command, status=status, timeout=280)


class Surroundings(CommandTestCase):
    def test_a_fifo_of_the_machine_cannot_be_opened(self):
        script = f'mount -t tmpfs none /mnt; mkfifo /mnt/fifo; exec 3<>/mnt/fifo; {runs.GYRE} run --seed 1 -- sh -c ' \
                 '"mkfifo own && exec 4<>own && echo escaped >/mnt/fifo" 3>&-; echo end >&3; head -1 <&3'
        done = subprocess.run([*runs.OWN_NAMESPACES, "sh", "-c", script], cwd=self.scratch, capture_output=True, text=True, check=True)
        self.assertRegex(done.stdout, r"(?s)cannot create /mnt/fifo.*\nend\n\Z")

    def test_it_has_the_directory_and_changes_a_copy(self):
        self.write("given", "old\n")
        out = self.once("sh", "-c", 'pwd; cat given; echo new > given; cat given; touch "$HOME/made"; ls . store')
        self.assert_output(out, "SCRATCH\nold\nnew\n.:\ngiven\nstore\n\nstore:\n")
        self.assertEqual(self.read("given"), "old\n")
        self.assertFalse(os.path.exists(os.path.expanduser("~/made")))

    def test_it_has_the_ids_no_input_and_one_output(self):
        out = self.once("sh", "-c", r"id -u; cat; echo 1 >&2; echo 2; echo 3 >&2; printf '\033[2J'")
        self.assert_output(out, f"{os.getuid()}\n1\n2\n3\n\\x1b[2J\n")

    def test_a_zombie_is_not_a_leak(self):
        self.write("zombie.py", ZOMBIE)
        out = self.once("/usr/bin/python3", "-BS", "zombie.py")
        self.assert_output(out, "Z True 0\nState:\tZ (zombie)\nFalse\n")

    def test_variables_are_passed_on_but_secrets_are_not(self):
        env = {**os.environ, "LEVEL": "3", "API_TOKEN": "s3cret", "DB": "pg://me:s3cret@db/x", "SSH_TTY": "/dev/pts/9"}
        show = ("sh", "-c", 'echo "$LEVEL,$API_TOKEN,$DB,$SSH_TTY"')
        self.assert_output(self.once(*show, env=env), "3,,,\n")
        self.assertNotIn("s3cret", self.read("store/latest/run.json"))
        self.assert_output(self.once(*show, options=("--env", "API_TOKEN"), env=env), "3,s3cret,,\n")

    def test_the_clock_begins_at_the_date(self):
        self.assert_output(self.once("date", "-u", "+%F %R", options=DATE), "2031-05-17 00:00\n")
        before = int(subprocess.check_output(["date", "+%s"]))
        now = int(self.once("date", "+%s").split()[0])
        self.assertTrue(before <= now <= int(subprocess.check_output(["date", "+%s"])) + 3602, now)

    def test_a_time_of_a_file_stays_when_the_machine_comes_to_it(self):
        # The file of the machine that is written last tells the command the real time.
        script = "import os, time\nopen('f', 'w').close()\nwhen = int(open('now').read()) + 300_000_000\n" \
                 "os.utime('f', ns=(when, when))\nfor _ in range(30_000): assert os.stat('f').st_mtime_ns == when"
        self.once(PYTHON, "-c", script, options=("--late", 0, "--prepare", "date +%s%N > now"))

    def test_calls_do_what_they_do_on_linux(self):
        self.write("probe.py", AS_ON_LINUX)
        simulated = self.once(PYTHON, "probe.py")
        native = subprocess.run([PYTHON, "probe.py"], cwd=self.scratch, capture_output=True, text=True, check=True)
        self.assert_output(simulated, native.stdout)

    def test_options_after_the_command_are_its_own(self):
        self.assert_output(self.gyre("run", "-j", 1, "--seed=1", "echo", "--json", "--", "-x", status=0).out, "--json -- -x\n")

    def test_prepare_runs_once_and_outside(self):
        self.search("grep", "-c", "x", "made", options=("--prepare", "echo x >> made", "--seeds", "1-4"), status=0)
        self.assertEqual(self.read("made"), "x\n")


class Failures(CommandTestCase):
    def test_a_sleep_is_caught_repeated_and_explained(self):
        self.write("sleeps.py", SLEEPS)
        done = self.search(PYTHON, "sleeps.py", options=("--seeds", "1-80", "--json", "--junit", "junit.xml", "--ci", "github"))
        Message("assertionerror-not-done-failed").assert_in(done.out)
        # The worker has 80 ms to spare before its sleep, and 90 ms once that has begun.
        Message("run-fails-only-if").assert_in(done.out)
        late = re.search(r"\(python3\)\D+(\d+) ms at \S+\.py:\d+", " ".join(done.out.split()))
        self.assertTrue(late and 79 <= int(late.group(1)) <= 91, done.out)
        self.assertRegex(done.out, r"\n  sleeps.py:11 [ |]+assert done.is_set\(\)")

        again = ElementTree.parse(self.path("junit.xml")).find("testcase/failure").text
        self.assertRegex(again, "^gyre run ")
        Message("same-each-time", again=again).assert_in(done.out)
        Message("replay", again=again).assert_in(done.out)
        self.assertIn(late.group(), " ".join(self.gyre("explain", status=0).out.split()))
        Message("reproduced-digest-2").assert_in(self.gyre("replay", "--strict", status=1).out)
        self.gyre("save", "store/latest", "kept.json", status=0)
        Message("expected").assert_in(self.gyre("replay", "kept.json", status=1).out)
        for _ in range(3):
            result = self.gyre("run", "--json", "--doublecheck", *again.split()[2:], status=1).json()
            self.assertEqual((result["digest"], result["doublecheck"]), (done.json()["digest"], "equal"))
        self.assertIn(late.group(), self.gyre("bisect", status=0).out)

    @runs.long
    def test_the_mended_test_and_shorter_pauses_pass(self):
        self.write("sleeps.py", SLEEPS)
        Message("seeds-passed").assert_in(
            self.search(PYTHON, "sleeps.py", "fixed", options=("--seeds", "1-40"), status=0).out)
        self.search(PYTHON, "sleeps.py", options=("--seeds", "1-40", "--late", 5), status=0)

    def test_lines_of_compiled_code(self):
        self.write("wakes.cc", WAKES_READER)
        out = self.search("./wakes", options=("--prepare", "c++ -g -O1 -pthread wakes.cc -o wakes")).out
        Message("fails-only-if-thread").assert_in(out)
        self.assertRegex(out, r"\n  wakes.cc:7 +\| +return read\(")

    @counts_bytecodes
    @runs.long
    def test_threads_of_python_change_between_bytecodes(self):
        self.write("count.py", LOSES_UPDATES)
        out = self.search(PYTHON, "count.py").out
        self.assertIn("AssertionError: lost updates", out)
        Message("count-py-late").assert_in(out)

    @counts_bytecodes
    def test_time_passes_while_python_computes(self):
        self.write("spins.py", SPINS)
        for seed in (1, 2):
            result = self.gyre("run", "--seed", seed, "--doublecheck", "--json", PYTHON, "spins.py", status=0).json()
            self.assertEqual((result["grade"], result["doublecheck"]), ("exact", "equal"))

    @runs.long
    def test_a_signal_ends_a_large_process_with_threads(self):
        self.write("dies.py", DIES_SLOWLY)
        self.assert_output(self.once(PYTHON, "dies.py"), "15\n" * 5)

    def test_random_numbers_are_told_from_pauses(self):
        out = self.search(PYTHON, "-c", "import os; assert os.urandom(1)[0] > 100").out
        Message("random-numbers-decide").assert_in(out)

    @runs.slow
    def test_a_cause_that_only_changes_random_numbers_is_not_named(self):
        # Each pause and each property of the clock changes how many numbers are drawn before the last.
        self.write("draws.sh", "n=$(date +%N)\n"
                               "for i in $(seq $((1$n / 1000 % 5))); do od -N1 /dev/urandom >/dev/null; done\n"
                               "[ $(od -An -N1 -tu1 /dev/urandom) -gt 80 ]\n")
        causes = []
        for first in range(2, 100, 20):
            self.search("sh", "draws.sh", options=("--jobs", 1, "--seeds", f"{first}-{first + 19}"))
            causes.append(json.loads(self.read("store/latest/pauses.json")))
        self.assertEqual({cause["kind"] for cause in causes}, {"random-numbers"})
        self.assertTrue(any(cause.get("reruns") for cause in causes))

    def test_a_deadlock_is_a_verdict(self):
        self.write("hangs.py", "import threading\nlock = threading.Lock()\nlock.acquire()\nlock.acquire()\n")
        Message("command-deadlocked-no-thread").assert_in(self.once(PYTHON, "hangs.py", status=1))
        self.assertEqual(json.loads(self.read("store/latest/run.json"))["result"]["anomaly"], "deadlock")

    @unittest.skipUnless(shutil.which("go"), "go is not installed")
    @runs.long
    def test_go_test_is_run_though_its_result_is_cached(self):
        self.write("go.mod", "module example.com/m\n")
        self.write("m_test.go", 'package m\nimport "testing"\nfunc TestM(t *testing.T) {}\n')
        self.assertNotIn("(cached)", self.once("go", "test", ".", options=("--prepare", "go test . >/dev/null")))


class BadInput(CommandTestCase):
    def test_each_mistake_gets_one_sentence(self):
        self.write("plain", "echo")
        for words, sentence in (
                ((), Message("command-comes-last-after")),
                (("--", "no-such"), Message("command-cannot-run-no")),
                (("--", "echo hi"), Message("command-cannot-run-line")),
                (("--", "./plain"), Message("command-cannot-run-plain")),
                (("--prepare", "exit 3", "true"), Message("prepare-exit-ended-status")),
                (("--date", "2031-02-31", "true"), Message("date-not-date-such")),
                (("--seed", 1, "--seeds", "1-2", "true"), Message("give-seed-seeds-not"))):
            with self.subTest(words):
                sentence.assert_in(self.gyre("run", *words, status=254).err)

    def test_a_command_that_always_fails(self):
        Message("fails-always-no-chance").assert_in(self.search("false").out)

    @runs.long
    def test_a_command_that_always_fails_may_differ_from_linux(self):
        command = ("sh", "-c", "ipcmk -Q")
        lines = ("difference between gyre and Linux.", "gyre does not support: msgget.",
                 "Run it without gyre: env A=_1 sh -c 'ipcmk -Q'")
        for printed in (self.search(*command, options=("--env", "A=_1", "--keep-going", "--seeds", "1-2")).out,
                        self.search(*command, options=("--env", "A=_1")).out, self.gyre("explain", status=None).out):
            for line in lines:
                self.assertIn(line, " ".join(printed.split()))

    @runs.long
    def test_a_timeout_ends_a_busy_child(self):
        children = [["sh", "-c", "while :; do :; done"], ["sh", "-c", "while :; do : < /dev/null; done"]]
        if platform.machine() == "x86_64":
            children += [["bash", "-c", "while :; do i=$((i + 1)); done"], ["python3", "-c", "for i in range(10**12): pass"]]
        for child, late in zip(children, (0, 250, 250, 0)):
            with self.subTest(child=child, late=late):
                out = self.once("timeout", "0.02", *child, options=("--late", late, "--doublecheck"), status=1)
                self.assertIn("exited with status 124", out)
                self.assertNotIn("leaky", out)

    def test_a_child_of_vfork_leaves_its_parent_alone(self):
        script = "import subprocess\nsubprocess.run(['true'])\nfor i in range(10**6): pass"
        self.write("parent.py", f"import subprocess\nsubprocess.Popen(['sleep', '9'])\nimport time\ntime.sleep(1)\n{script}")
        self.once("python3", "parent.py", options=("--late", 0, "--doublecheck"))

    def test_a_computation_that_nothing_counts_is_leaky_and_named(self):
        out = self.once("timeout", "0.2", "python3", "-c", "\nsum(range(10**12))", options=("--step-wall-limit", 1), status=1)
        self.assertIn("exited with status 124", out)
        self.assertRegex(" ".join(out.split()), r"leaky .* longer than --step-wall-limit .* in python.*<string>:2")

    @runs.long
    def test_an_endless_loop_of_a_child_reaches_the_time_limit(self):
        out = self.once("sh", "-c", "(while :; do :; done); :", options=("--time-limit", 5), status=1)
        Message("command-not-ended-after").assert_in(out)
        self.assertIn("thread 1 (sh) is running", out)

    def test_a_command_that_never_ends(self):
        out = self.once("sh", "-c", "while sleep 1; do :; done", options=("--time-limit", 5), status=1)
        Message("command-not-ended-after").assert_in(out)
        out = self.search("sh", "-c", "while :; do i=$((i + 1)); done", options=("--step-wall-limit", 1, "-j1"), status=2).out
        Message("loop-ever-step-wall").assert_in(out)

    def test_a_command_that_writes_elsewhere(self):
        self.assertIn("EXTRA_CACHE=", self.once("mkdir", "/usr/results", status=1))
        with tempfile.TemporaryDirectory() as other:
            self.once("mkdir", f"{other}/results", options=("--env", f"EXTRA_CACHE={other}"), status=0)
            self.assertEqual(os.listdir(other), [])

    @runs.long
    def test_a_command_that_needs_another_machine_or_a_service(self):
        connect = "import socket, sys; socket.create_connection((sys.argv[1], int(sys.argv[2])))"
        Message("hint-tried-reach-simulation").assert_in(self.once(PYTHON, "-c", connect, "192.0.2.1", 443, status=1))
        Message("hint-not-find-host").assert_in(self.once(PYTHON, "-c", connect, "db.invalid", 443, status=1))
        with socket.create_server(("127.0.0.1", 0)) as service:
            port = service.getsockname()[1]
            Message("hint-tried-reach-service", port=port).assert_in(
                self.search(PYTHON, "-c", connect, "127.0.0.1", port).out)


if __name__ == "__main__":
    sys.exit(unittest.main())
