#!/usr/bin/env python3
"""Machines that forbid what gyre needs, as containers do: a seccomp filter refuses the calls, and gyre says so.

Nothing may go on as if nothing had happened: either one sentence and status 254, or a run that is leaky by name.
"""

import ctypes
import json
import os
import shutil
import struct
import subprocess
import sys
import unittest

import runs
from golden import Message, update_file

# x86-64.
PTRACE, PERSONALITY, PIDFD_GETFD, PROCESS_VM_READV = 101, 135, 438, 310
UNSHARE, MOUNT, SETNS, CLONE, CLONE3 = 272, 165, 308, 56, 435
MOUNT_SETATTR, MOVE_MOUNT, OPEN_TREE = 442, 429, 428
# What a default container denies, of all that gyre calls.
CONTAINER = (UNSHARE, MOUNT, SETNS, CLONE, CLONE3, MOUNT_SETATTR, MOVE_MOUNT, OPEN_TREE, PIDFD_GETFD, PERSONALITY)
GOLDEN_DOCTOR = os.path.join(os.path.dirname(runs.HERE), "golden", "doctor-container.txt")
# What `gyre doctor` says of the processor and of settings that no container changes is not in it.
MACHINE = ("calls without a stop", "CPU features", "pipe capacity", "PR_SET_TSC", "Yama ptrace_scope")
LOSSES = [Message("no-pid-namespace-process-2"),
          Message("no-mount-namespace-node"),
          Message("no-network-namespace-nodes"),
          Message("no-ipc-namespace-nodes"),
          Message("no-host-name-namespace")]
NO_PERSONALITY = Message("address-randomization-could-not")
# Of each language that is there.
ECHOES = ((runs.built, "cpp-echo"), (runs.built, "go-echo"), (runs.built, "java-echo"), (runs.node, "python/echo.py"),
          (runs.node, "node/echo.js"), (runs.node, "ruby/echo.rb"))


# An echo node that counts its messages in a file, and ends if another has.
KEEPER = r"""#!/usr/bin/python3
import json, os, sys
path = os.path.join(os.environ["HOME"], "state")
assert path == os.path.abspath("state") == sys.argv[1], (path, os.getcwd(), sys.argv)
open(path, "x").close()
for count, line in enumerate(sys.stdin):
    with open(path) as file:
        assert len(file.read()) == count
    with open(path, "a") as file:
        file.write("x")
    message = json.loads(line)
    body = dict(message["body"], in_reply_to=message["body"]["msg_id"])
    body["type"] += "_ok"
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""

# Tries each way to change the real project, whose path it gets in a form that gyre does not rewrite.
WRITER = r"""import errno, os, socket, sys
real = sys.argv[1].replace("|", "/")
db, directory = real + "/data/dev.db", os.open(real + "/data", os.O_RDONLY)
fd = os.open(db, os.O_RDONLY)
os.symlink(db, "link")
os.symlink(real + "/new", "dangling")
attempts = [
    'open(db, "a")', 'open(real + "/new", "x")', 'os.open(db, os.O_RDONLY | os.O_TRUNC)', 'os.truncate(db, 0)',
    'os.unlink(db)', 'os.unlink("dev.db", dir_fd=directory)', 'os.rmdir(real + "/empty")', 'os.mkdir(real + "/new")',
    'os.rename(db, "mine")', 'os.rename("link", db)', 'os.rename(real, real + "-moved")',
    'os.rename(os.path.dirname(real), os.path.dirname(real) + "-moved")', 'os.link("writer.py", real + "/new")',
    'os.symlink("x", real + "/new")', 'os.mkfifo(real + "/new")', 'socket.socket(socket.AF_UNIX).bind(real + "/new")',
    'os.chmod(db, 0)', 'os.chmod(fd, 0)', 'os.chown(db, -1, os.getgid())', 'os.utime(db)', 'os.utime(fd)',
    'os.setxattr(db, "user.x", b"")', 'open("link", "w")', 'open("dangling", "w")', 'open(f"/dev/fd/{fd}", "w")',
    'open(f"/proc/{os.getpid()}/fd/{fd}", "w")', 'open("/proc/self/root" + db, "w")',
    'open("node_modules/left-pad/index.js", "w")', 'open("node_modules/left-pad/../../new", "w")',
    'open(".venv/lib/python3.11/new", "w")', 'os.chdir(real) or open("new", "w")',
]
for attempt in ['os.link(db, "mine")', *attempts]:
    try:
        eval(attempt)
    except OSError as error:
        assert error.errno == (errno.EROFS if attempt in attempts else errno.EXDEV), (attempt, error)
    else:
        sys.exit(attempt + " has succeeded")
os.makedirs(real + "/data", exist_ok=True)
"""
# Finds the files as the user left them, and then changes them in ordinary ways.
TIDY = """#!/bin/sh -e
cd "$(dirname "$0")"
grep -q week data/dev.db && grep -q pad node_modules/left-pad/index.js && test ! -e made -a ! -e "$HOME/made" || exit 7
grep -q door ../neighbor
for link in absolute relative node_modules/own; do echo $link >>$link/dev.db; done
test "$(wc -l <data/dev.db)" = 4
rm -r data
mkdir -p made/closed node_modules/.cache/tool "$HOME/made" && chmod 500 made
echo output >/dev/stderr
exec "$@"
"""
# Uses fixed names in the temporary directories, and empties a cache.
SCRATCH = r"""import multiprocessing, os, shutil, socket, subprocess, sys
for top in "/tmp/", "/var/tmp/", "/dev/shm/":
    directory = top + sys.argv[1]
    os.mkdir(directory)
    shutil.copy("/bin/true", directory)
    os.symlink(directory + "/true", directory + "/link")
    subprocess.run([directory + "/link"], check=True)
    subprocess.run("cd .. && test -x */true", shell=True, cwd=directory, check=True)
    with open(directory + "/script", "w") as file:
        file.write('#!/bin/sh\necho $0 $(pwd -P) $(readlink /proc/self/cwd)')
    os.chmod(file.name, 0o755)
    assert subprocess.check_output([file.name], cwd=directory, text=True).split() == [file.name, directory, directory]
    with socket.create_server(directory + "/socket", family=socket.AF_UNIX) as server:
        assert server.getsockname() == directory + "/socket"
        socket.socket(socket.AF_UNIX).connect(directory + "/socket")
    assert sorted(os.listdir(directory)) == ["link", "script", "socket", "true"]
multiprocessing.Lock()
subprocess.run(["touch", "/dev/" + sys.argv[1]], check=False)
cache = os.environ["APP_CACHE"]
with open(cache + "/models/large", "r+") as file:
    assert file.read() == "a long download\n"
    file.write("more")
shutil.rmtree(cache + "/models")
assert os.listdir(cache) == []
"""

EPERM, ENOSYS = 0x00050000 | 1, 0x00050000 | 38  # SECCOMP_RET_ERRNO
NEW_NAMESPACES = 0x7E020000                       # CLONE_NEWNS, CLONE_NEWPID, ...
WAITS_TOO_BRIEFLY = """#include <pthread.h>
#include <unistd.h>
static _Atomic int done;
static void *work(void *p) { usleep(10000); done = 1; return p; }
int main(void) { pthread_t worker; pthread_create(&worker, 0, work, 0); usleep(30000); return !done; }
"""


def refuse(*calls):
    """From here on the calls fail with EPERM in this process and what it starts (seccomp(2))."""
    rows = [(0x20, 0, 0, 0)]                      # the call's number
    for call in calls:
        if call == CLONE:                         # with flags for namespaces only
            rows += [(0x15, 0, 4, CLONE), (0x20, 0, 0, 16), (0x45, 0, 1, NEW_NAMESPACES), (0x06, 0, 0, EPERM),
                     (0x06, 0, 0, 0x7FFF0000)]
        else:
            rows += [(0x15, 0, 1, call), (0x06, 0, 0, ENOSYS if call == CLONE3 else EPERM)]
    rows.append((0x06, 0, 0, 0x7FFF0000))         # allowed
    program = b"".join(struct.pack("HBBI", *row) for row in rows)
    text = ctypes.create_string_buffer(program)
    header = ctypes.create_string_buffer(struct.pack("HxxxxxxQ", len(program) // 8, ctypes.addressof(text)))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(38, 1, 0, 0, 0)          # no new privileges
    if libc.prctl(22, ctypes.c_ulong(2), ctypes.c_void_p(ctypes.addressof(header)), 0, 0) != 0:
        raise OSError(ctypes.get_errno(), "cannot install the filter")


class Restricted(runs.RunsTestCase):
    def without(self, calls, status, words=None, user=None):
        """A run of echo, or another command of gyre where `words` begin with its name."""
        calls = calls if isinstance(calls, tuple) else (calls,)
        become = f"os.setgid({user}); os.setuid({user}); " if user is not None else ""
        program = f"import sys; sys.path.insert(0, {runs.HERE!r}); import os, restricted_test as r; {become}" \
                  f"r.refuse(*{calls}); os.execv(sys.argv[1], sys.argv[1:])"
        self.write("gyre", f'#!/bin/sh\nexec {sys.executable} -c "{program}" {runs.GYRE} "$@"\n', 0o755)
        real, runs.GYRE = runs.GYRE, self.path("gyre")
        try:
            if words and words[0] in ("doctor", "replay", "run", "sweep", "test"):
                return self.gyre(*words, status=status)
            return self.gyre("test", "-w", "echo", "--nodes", "n1", "--time-limit", "1", "--seed", "1", "--env",
                             f"MARK={self.scratch}", "--bin", *(words or [runs.built("cpp-echo")]), status=status)
        finally:
            runs.GYRE = real

    @runs.long
    def test_a_command_is_late_without_namespaces_too(self):
        subprocess.run(["cc", "-g", "-pthread", self.write("late.c", WAITS_TOO_BRIEFLY), "-o", self.path("late")], check=True)
        done = self.without(CONTAINER, 1, ["run", "--seeds", "1-300", "--time-budget", "100", "./late"])
        Message("run-leaky-may-differ").assert_in(done.out)

    @unittest.skipUnless(os.geteuid() == 0, "needs a file of another user")
    def test_outside_change_next_to_another_users_program_is_no_leak(self):
        os.chmod(self.scratch, 0o777)
        changing = self.edited_file()
        program = self.write("node", f'#!/bin/sh\nfor i in $(seq 20); do stat {changing} >&2; done\nexec {runs.built("cpp-echo")}\n', 0o755)
        self.assertIn("\n  determinism exact, digest ", self.without((), 0, [program], 65534).out)

    @unittest.skipUnless(os.geteuid() == 0, "needs a file of another user")
    def test_a_command_can_write_a_file_of_another_group(self):
        os.chown(self.scratch, 4711, 4711)
        os.chown(self.write("test.log", "one\n"), 4711, 4712)
        done = subprocess.run([f"{runs.ROOT}/tests/as-user", runs.GYRE, "run", "--seed", "1", "--", "sh", "-c", "echo two >>test.log && grep one test.log"],
                              cwd=self.scratch, capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, self.read("test.log")), (0, "one\n"), done.stdout + done.stderr)

    def test_a_pass_says_that_it_may_have_missed_races(self):
        self.assertIn("miss many races", " ".join(self.without(CONTAINER, 0, ["run", "--seeds", "1-2", "true"]).out.split()))

    def test_traffic_for_a_node_does_not_reach_a_real_host(self):
        """In a private network, a real server has the address of the first node."""
        self.gyre("new", "python", "workload", ".", status=0)
        self.without(CONTAINER, 0, ["run", "--seed", "1", "true"])  # writes the wrapper `gyre`
        script = "ip link set lo up && ip address add 10.0.0.1/24 dev lo && echo ready && ./gyre test --seed 1 --time-limit 1"
        done = subprocess.run(["unshare", "--user", "--map-root-user", "--net", "sh", "-c", script], cwd=self.scratch,
                              env={**os.environ, "PATH": "/usr/bin:/bin:/usr/sbin:/sbin"}, capture_output=True, text=True, check=False)
        if not done.stdout.startswith("ready"):
            self.skipTest(f"this user cannot set up a network namespace: {done.stderr}")
        self.assertEqual(done.returncode, 254, done.stdout + done.stderr)
        self.assertIn("tap device", done.stderr)

    def test_ptrace(self):
        done = self.without(PTRACE, 254)
        self.assertEqual(done.err, Message("starting-cannot-trace-node"))

    @runs.long
    def test_pidfd_getfd(self):
        """Nothing is lost: the same run, exact, with descriptors asked for in another way."""
        for find, name in ECHOES:
            with self.subTest(name):
                program = find(name)
                done = self.without(PIDFD_GETFD, 0, [program, "--doublecheck"])
                self.assertIn("\n  determinism exact, digest ", done.out)
                allowed = self.without((), 0, [program])
                self.assertEqual(done.digest(), allowed.digest())

    def test_process_vm_readv(self):
        done = self.without(PROCESS_VM_READV, 254)
        self.assertEqual(done.err, Message("cannot-read-memory-node"))

    def test_no_namespaces(self):
        """As in a default container: runs go on, leaky by name, for root and for others, and leave no process."""
        os.chmod(self.scratch, 0o777)
        for user in None, 65534:
            for words in ([runs.built("cpp-echo")], [runs.node("bad/spawn-wrapper.sh"), "--", runs.built("cpp-echo")],
                          [runs.node("python/echo.py"), "--doublecheck"]):
                with self.subTest(f"{user} {words}"):
                    if user is not None and os.geteuid() != 0:
                        self.skipTest("only root can change to another user")
                    before = set(os.listdir("/proc"))
                    shutil.rmtree("/tmp/gyre-node", ignore_errors=True)
                    shutil.rmtree(self.path("store"), ignore_errors=True)
                    done = self.without((UNSHARE, MOUNT, SETNS, CLONE, CLONE3), None, words, user)
                    shutil.rmtree("/tmp/gyre-node", ignore_errors=True)
                    self.assertIn(done.status, (0, 3), str(done))
                    self.assertIn("\n  determinism leaky, digest ", done.out)
                    Message("first-leak-node-no").assert_in(done.out)
                    findings = json.loads(self.read("store/latest/results.json"))["findings"]
                    self.assertEqual([finding["text"] for finding in findings], LOSSES)
                    left = [pid for pid in set(os.listdir("/proc")) - before if pid.isdigit() and self.is_node(pid)]
                    self.assertEqual(left, [])

    def contained(self, calls, losses, words=()):
        """Each language as an ordinary user, twice: equal digests, leaky by name of `losses` only."""
        os.chmod(self.scratch, 0o777)
        user = 65534 if os.geteuid() == 0 else None
        for find, name in ECHOES:
            with self.subTest(name):
                program = find(name)
                digests = []
                for _ in range(2):
                    shutil.rmtree("/tmp/gyre-node", ignore_errors=True)
                    shutil.rmtree(self.path("store"), ignore_errors=True)
                    done = self.without(calls, 0, [program, *words], user)
                    digests.append(done.digest())
                shutil.rmtree("/tmp/gyre-node", ignore_errors=True)
                self.assertIn("\n  determinism leaky, digest ", done.out)
                self.assertEqual(digests[0], digests[1])
                findings = json.loads(self.read("store/latest/results.json"))["findings"]
                self.assertEqual([finding["text"] for finding in findings], losses)

    def test_default_container(self):
        self.contained(CONTAINER, [*LOSSES, NO_PERSONALITY])

    @runs.long
    def test_own_directories(self):
        """Nodes side by side, of one run and of several, each have their files alone, and find none at the start."""
        os.chmod(self.scratch, 0o777)
        node = self.write("node.py", KEEPER, 0o755)
        user = 65534 if os.geteuid() == 0 else None
        shutil.rmtree("/tmp/gyre-node", ignore_errors=True)
        self.without(CONTAINER, 0, ["sweep", "-w", "echo", "--bin", node, "--node-count", "3", "--seeds", "1-6", "--jobs", "2",
                                    "--rate", "20", "--time-limit", "2", "--", "/tmp/gyre-node/state"], user)
        places = [os.path.join(root, name) for root, names, files in os.walk("/tmp/gyre-node") for name in names + files]
        self.assertEqual([place for place in sorted(places) if len(os.path.basename(place)) != 3], [])
        self.assertEqual([place for place in places if os.listdir(place) != []], [])

    @runs.long
    def test_container_without_randomization(self):
        """Where addresses are not randomized, the nodes' system calls are the same as well."""
        self.contained(tuple(call for call in CONTAINER if call != PERSONALITY), LOSSES, ["--doublecheck"])

    def make_project(self):
        """Makes the scratch directory a project in a directory of its own. Returns a check that it is unchanged."""
        self.write("neighbor", "next door\n")
        self.scratch = self.path("app")
        for directory in ("data", "empty", "node_modules/left-pad", "node_modules/.cache", ".venv/lib/python3.11"):
            os.makedirs(self.path(directory))
        self.write("data/dev.db", "a week of work\n")
        self.write("node_modules/left-pad/index.js", "pad\n")
        self.write("writer.py", WRITER)
        self.write("tidy", TIDY, 0o755)
        for link, target in ("absolute", self.path("data")), ("relative", "../app/data"), ("node_modules/own", "../data"):
            os.symlink(target, self.path(link))

        def state():
            command = ["find", ".", "-mindepth", "1", "-name", "store", "-prune", "-o", "!", "-name", "gyre", "-printf", "%p %C@\n"]
            return sorted(subprocess.check_output(command, cwd=self.scratch, text=True).splitlines())

        before = state()
        return lambda: self.assertEqual(state(), before)

    def test_no_call_changes_the_real_project(self):
        assert_unchanged = self.make_project()
        for calls in CONTAINER, MOUNT_SETATTR:
            self.without(calls, 0, ["run", "--seed", "1", "--", "/usr/bin/python3", "writer.py", self.scratch.replace("/", "|")])
            assert_unchanged()
        findings = json.loads(self.read("store/latest/results.json"))["findings"]
        self.assertIn(f"could not change {self.scratch}/data/dev.db: ", findings[-1]["text"])
        done = self.without(CONTAINER, 1, ["run", "--seed", "1", "--", "touch", "node_modules/left-pad/new"])
        Message("hint-real-files-read-only").assert_in(done.out)

    def test_each_seed_and_node_has_its_own_copy(self):
        assert_unchanged = self.make_project()
        self.without(CONTAINER, 0, ["run", "--seeds", "1-3", "--jobs", "1", "--", "./tidy", "true"])
        self.without(CONTAINER, 0, ["test", "-w", "echo", "--bin", "./tidy", "--files", ".", "--node-count", "2", "--seed", "1",
                                    "--time-limit", "1", "--keep-files", "--", runs.built("cpp-echo")])
        self.assertEqual(sorted(os.listdir(self.path("store/latest/node-files/n1/project"))), ["made", "node_modules"])
        self.without(CONTAINER, 0, ["replay", "store/latest"])
        assert_unchanged()

    def test_each_seed_has_its_own_temporary_files_and_caches(self):
        assert_unchanged = self.make_project()
        cache = os.path.dirname(self.scratch) + "-cache"
        os.makedirs(f"{cache}/models")
        self.addCleanup(shutil.rmtree, cache)
        self.write(f"{cache}/models/large", "a long download\n")
        self.write("scratch.py", SCRATCH)
        name = os.path.basename(cache) + "-file"
        self.without(CONTAINER, 0, ["run", "--seeds", "1-4", "--jobs", "2", "--env", f"APP_CACHE={cache}", "--", "/usr/bin/python3", "scratch.py", name])
        self.assertEqual(self.read(f"{cache}/models/large"), "a long download\n")
        self.assertEqual([path for path in (f"/tmp/{name}", f"/var/tmp/{name}", f"/dev/shm/{name}", f"/dev/{name}") if os.path.lexists(path)], [])
        os.remove(self.path("scratch.py"))
        assert_unchanged()

    def test_a_service_starts_with_the_changes_of_its_setup(self):
        assert_unchanged = self.make_project()
        self.without(CONTAINER, 0, ["test", "--service", "db=sh -c 'test -d made -a ! -e data -a -e tidy && echo as set up >&2; sleep 9'",
                                    "--setup", "db=./tidy true", "--client", "./tidy true", "--files", ".", "--seed", "1"])
        self.assertIn("as set up", self.read("store/latest/node-logs/db.log"))
        assert_unchanged()

    def test_the_project_is_read_only_without_files(self):
        assert_unchanged = self.make_project()
        done = self.without(CONTAINER, 1, ["./tidy"])
        self.assertIn("could not change SCRATCH/data/dev.db: ", " ".join(done.out.split()))
        assert_unchanged()

    def test_a_large_project_is_rejected_but_dependencies_do_not_count(self):
        self.make_project()
        words = ["run", "--seed", "1", "--max-files", "1", "--", "true"]
        self.write("node_modules/left-pad/large", "x" * (2 << 20))
        self.without(CONTAINER, 0, words)
        self.write("large", "x" * (2 << 20))
        self.assertEqual(self.without(CONTAINER, 254, words).err, Message("project-too-large-to-copy"))

    def test_doctor(self):
        """Each loss of a default container and its remedy, in full text."""
        os.chmod(self.scratch, 0o777)
        done = self.without(CONTAINER, 0, ["doctor"], 65534 if os.geteuid() == 0 else None)
        text, of_machine = "", False
        for line in done.out.splitlines(keepends=True)[:-2]:
            if line[6:7] != " ":
                of_machine = line[6:31].strip() in MACHINE
            text += "" if of_machine else line
        Message("see-above").assert_in(done.out)
        if os.environ.get("GYRE_UPDATE_GOLDEN"):
            update_file(GOLDEN_DOCTOR, text)
            return
        with open(GOLDEN_DOCTOR, encoding="utf-8") as golden:
            self.assertEqual(text, golden.read())

    def is_node(self, pid):
        try:
            with open(f"/proc/{pid}/environ", "rb") as file:
                return f"MARK={self.scratch}".encode() in file.read()
        except OSError:
            return False

    def test_personality(self):
        done = self.without(PERSONALITY, 0)
        self.assertIn("\n  determinism leaky, digest ", done.out)
        Message("first-leak-node-address").assert_in(done.out)


if __name__ == "__main__":
    unittest.main()
