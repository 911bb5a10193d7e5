"""What the tests of whole runs share: build/gyre run in a scratch directory, and its output made comparable.

GYRE is the program under test, GYRE_BUILD the build directory; meson sets both.
"""

import fcntl
import json
import mmap
import os
import pty
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import termios
import threading
import unittest

import tiers

# The wide version of a test takes many more seeds, rows or languages. `wide` marks tests that have no other.
ALL = "--all" in sys.argv
sys.argv = [word for word in sys.argv if word != "--all"]
# Only a verbose unittest prints why it skipped a case, which tests/hygiene/skips/count.py reads.
if sys.argv[0].endswith("_test.py"):
    sys.argv.insert(1, "-v")
wide = unittest.skipUnless(ALL, "wide: with --all")
# For a case that takes more than a second or two of CPU time, and for one that needs another language's toolchain.
long = tiers.part("long")
slow = tiers.part("slow")
languages = tiers.part("languages")
sample = tiers.sample

GYRE = os.path.abspath(os.environ.get("GYRE", "build/gyre"))
# Python nodes run on the interpreter of the tests, and on no shim of pyenv, which gyre would mention. gyre is last, so that
# printed commands call it that, wherever it is.
os.environ["PATH"] = os.pathsep.join([os.path.dirname(sys.executable), os.environ["PATH"], os.path.dirname(GYRE)])
PROBES = {name: value for name, value in os.environ.items() if name.startswith("GYRE_PROBES")}
HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.normpath(os.path.join(HERE, "../../.."))
NODES = os.path.join(ROOT, "tests/programs/nodes")
BUILT = os.path.join(os.path.abspath(os.environ.get("GYRE_BUILD", "build")), "tests/programs/nodes")
ONE_BAD = os.path.join(HERE, "one_bad.py")
# Nodes that talk TCP, a run of them, and a partition in which the last one hears nothing new: reads there are old.
TCP_REPLICAS = os.path.join(HERE, "tcp_replicas.py")
TCP_RUN = ("--node-count", "3", "--concurrency", "2n", "--latency", "5", "--rate", "40", "--time-limit", "2", "--seed", "3")
CUT_OFF = '{"at": 300000000, "f": "start-partition", "kind": "one", "grudge": {"n2": ["n0"]}}\n'
# Begins a command that may mount files and make interfaces, in namespaces of its own, whoever runs the tests.
OWN_NAMESPACES = ("unshare", "--map-root-user", "--mount", "--net", "--")
READS_FILE = os.path.join(HERE, "reads_file.py")

# The report of a sweep without failures.
ONLY_SUMMARY = r"\A\n\d+ seeds?: (?:(?!.*\bseed s\d).*\n)+\Z"
PROGRESS = re.compile(r"(?m)^progress: .*\n")  # Its presence depends on the machine's load.
DIGEST = re.compile(r"determinism \w+, digest ([0-9a-f]{32})")


class Done:
    """A command that has ended."""

    def __init__(self, words, status, out, err):
        self.words, self.status, self.out, self.err = words, status, out, err

    def __str__(self):
        return f"{' '.join(self.words)}\n{self.out}[stderr]\n{self.err}[status {self.status}]"

    def json(self):
        return json.loads(self.out.splitlines()[-1])

    def digest(self):
        return DIGEST.search(self.out).group(1)

    def report(self):
        """What is said between the verdict and the figures, paragraphs without indentation removed."""
        return re.search(r"\n\n(?:VALID|INVALID|UNKNOWN)  [\w-]+\n\n?(.*?)\n*  operations  ", self.out, re.S).group(1)


def timeless(text):
    """Virtual times of a program hang on how often its language reads the clock: another version, another time."""
    return re.sub(r"\b\d+\.(?!000s)\d+s\b", "Ts", text)

# Five nodes that now and then cannot hear each other, and lose messages.
CUT = ("--node-count", "5", "--concurrency", "10n", "--rate", "100", "--time-limit", "20", "--nemesis", "partition",
       "--nemesis-interval", "5", "--latency", "10", "--latency-dist", "exponential", "--p-loss", "0.05")


# A sweep that ends with its first failure. One run at a time: other tests use the other cores, and no run is wasted.
FIRST_FAILURE = ("--stop-after", "1", "--jobs", "1")


class RunsTestCase(tiers.TimedCase):
    maxDiff = None

    def setUp(self):
        self.scratch = tempfile.mkdtemp(prefix="runs-test", suffix="x")  # reports escape a "_" at either end
        self.addCleanup(shutil.rmtree, self.scratch, ignore_errors=True)

    def gyre(self, *words, status=None, timeout=120, env=None):
        """Runs gyre in the scratch directory. `status`: what it must exit with."""
        words = [GYRE, *map(str, words)]
        run = subprocess.run(words, cwd=self.scratch, capture_output=True, text=True, errors="replace", env=env,
                             timeout=timeout, check=False)
        done = Done(words, run.returncode, run.stdout.replace(self.scratch, "SCRATCH"),
                    PROGRESS.sub("", run.stderr).replace(self.scratch, "SCRATCH"))
        if status is not None:
            self.assertEqual(done.status, status, str(done))
        return done

    def on_terminal(self, words, columns):
        """What gyre writes to a terminal of so many columns."""
        ours, its = pty.openpty()
        fcntl.ioctl(its, termios.TIOCSWINSZ, struct.pack("4H", 25, columns, 0, 0))
        with subprocess.Popen([GYRE, *map(str, words)], cwd=self.scratch, stdin=its, stdout=its, stderr=its):
            os.close(its)
            shown = b""
            while True:
                try:
                    shown += os.read(ours, 65536)
                except OSError:  # no one has its end open any more
                    break
        os.close(ours)
        return shown.decode(errors="replace")

    def path(self, name):
        return os.path.join(self.scratch, name)

    def write(self, name, text, mode=0o644):
        with open(self.path(name), "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(self.path(name), mode)
        return self.path(name)

    def read(self, name):
        with open(self.path(name), encoding="utf-8") as file:
            return file.read()

    def changing_file(self):
        """A file that says something else all the time: what gyre cannot seal.

        Writes through a mapping in /dev/shm leave its timestamps alone, so gyre cannot detect them.
        """
        file = self.enterContext(tempfile.NamedTemporaryFile(dir="/dev/shm"))
        os.write(file.fileno(), b"000000")
        path, content = file.name, mmap.mmap(file.fileno(), 0)
        content[:] = b"000001"
        ended = threading.Event()

        def change():
            while not ended.wait(0.001):
                content[:] = b"%06d" % (int(content[:]) + 1)

        thread = threading.Thread(target=change)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)
        return path

    def edited_file(self):
        """A file that an editor saves all the time."""
        path = self.write("changing", "0")
        editor = self.enterContext(subprocess.Popen(["sh", "-c", 'while sleep 0.002; do echo 0 >>"$0"; done', path]))
        self.addCleanup(editor.kill)
        return path

    def convict(self, workload, program, bug, options):
        """The directory of a failing run of a demo node, at `options`, with its --bug if it has one."""
        arguments = () if bug is None else ("--", "--bug", bug)
        self.gyre("sweep", "-w", workload, "--bin", built(program), "--seeds", "1-50", *FIRST_FAILURE,
                  "--out", "out.jsonl", "--doublecheck-ratio", "0", "--fixed", *options, *arguments, status=1,
                  timeout=300)
        return next(o["store"] for o in map(json.loads, self.read("out.jsonl").splitlines()) if not o["valid"])

    def history(self, store="store/latest", with_recovery=False):
        """The operations of a stored run, as dictionaries; the file's first line is its version."""
        lines = self.read(f"{store}/history.jsonl").splitlines()
        return [op for op in map(json.loads, lines) if "type" in op and (with_recovery or not op.get("recovery"))]


def has_snapshots():
    return re.search(r"yes +snapshots", subprocess.run([GYRE, "doctor"], capture_output=True, text=True, check=False).stdout) is not None


def built(name):
    """A demo node that the build made; the test is skipped, loudly, where its toolchain is absent."""
    path = os.path.join(BUILT, name)
    if not os.path.exists(path):
        raise unittest.SkipTest(f"{path} is not built: its toolchain is missing")
    return path


def processes_of(program):
    """Ids of the processes that run the program, in /proc."""
    found = []
    for entry in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{entry}/cmdline", "rb") as file:
                if file.read().startswith(program.encode()):
                    found.append(int(entry))
        except OSError:  # It has ended.
            pass
    return found


def node(name):
    """A demo node that is a script; the test is skipped, loudly, where its interpreter is absent."""
    path = os.path.join(NODES, name)
    with open(path, encoding="utf-8") as file:
        interpreter = file.readline().split()[-1]
    if not shutil.which(os.path.basename(interpreter)):
        raise unittest.SkipTest(f"{path} cannot run: {interpreter} is missing")
    return path
