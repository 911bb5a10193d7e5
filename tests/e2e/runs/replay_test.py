#!/usr/bin/env python3
"""Replay, double checks and the journal: a run again is the same run, and what differs is named."""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import time
import unittest

import runs
from golden import Message

FLOOD = ("test", "-w", "broadcast", "--seed", "7", "--time-limit", "3", "--rate", "20", "--latency", "10")
ECHO = ("test", "-w", "echo", "--seed", "1", "--nodes", "n1,n2", "--time-limit", "1", "--rate", "5")

# What leaky-echo may be told: all of it is sealed.
LEAKS = ["aslr", "cpu-count", "dir-order", "env", "fds", "hostname", "inode", "pid", "proc", "random", "rdrand",
         "rdtsc", "socket", "stat-times", "wall-clock"]


class Replay(runs.RunsTestCase):
    def test_equal_digests_and_the_verdict_as_status(self):
        for name, status, options in [("cpp-broadcast", 0, ()), ("cpp-broadcast-no-gossip", 1, ()),
                                      ("cpp-broadcast", 2, ("--max-messages", "300"))]:
            with self.subTest(name):
                first = self.gyre(*FLOOD, *options, "--bin", runs.built(name), status=status)
                again = self.gyre("replay", "store/latest", "--strict", status=status)
                self.assertEqual(again.out.splitlines()[-1], Message("reproduced-digest-5", digest=first.digest()))
                self.assertEqual(again.err, "")

    def test_python(self):
        first = self.gyre(*ECHO, "--bin", runs.node("python/echo.py"), status=0)
        self.assertEqual(self.gyre("replay", "store/latest", "--strict", status=0).digest(), first.digest())

    def test_an_installed_package_changes_nothing(self):
        """Each one makes the loader's list of libraries longer, which lies in memory where libraries come to lie."""
        # Beside the node: what lies elsewhere in /tmp is not there for it.
        echo = shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))
        node = self.write("node.py", "#!/usr/bin/python3\nimport ctypes, runpy, sys\n"
                          "print(ctypes.cast(ctypes.CDLL(None).strlen, ctypes.c_void_p).value, file=sys.stderr)\n"
                          f"runpy.run_path({echo!r})\n", 0o755)
        self.gyre(*ECHO, "--bin", node, status=0)
        logs = self.read("store/latest/node-logs/n1.log")
        with open("/etc/ld.so.cache", "rb") as old, open(self.path("list"), "wb") as new:
            new.write(old.read() + bytes(100000))
        script = 'mount --bind list /etc/ld.so.cache && exec "$@"'
        again = subprocess.run([*runs.OWN_NAMESPACES, "sh", "-c", script, "sh", runs.GYRE, "replay", "store/latest", "--strict"],
                               cwd=self.scratch, capture_output=True, text=True, check=False)
        self.assertEqual((again.returncode, again.stderr), (0, ""), again.stdout)
        Message("changed-since-run-recorded-2").assert_not_in(again.stdout)
        self.assertEqual(self.read("store/latest/node-logs/n1.log"), logs)

    def test_a_package_installed_during_a_run_changes_nothing(self):
        """It puts a new list of libraries in the old one's place, at which each program looks when it starts."""
        run = ("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--seed", "1", "--time-limit", "3", "--nemesis", "kill",
               "--nemesis-interval", "0.1", "--doublecheck")
        expected = self.gyre(*run, status=0)
        # A copy of what may be read of /etc, so that other tests are left alone.
        script = ('cp -r /etc etc 2>/dev/null; mount --bind etc /etc || exit 1\n'
                  '(cd /etc && while cp ld.so.cache new && mv new ld.so.cache; do sleep 0.002; done) &\n'
                  '"$@"; status=$?; kill $!; exit $status')
        done = subprocess.run([*runs.OWN_NAMESPACES, "sh", "-c", script, "sh", runs.GYRE, *run], cwd=self.scratch,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn(f"determinism exact, digest {expected.digest()}", done.stdout)

    def test_a_print_in_the_past(self):
        """A program that differs only in what it logs does the same run, and each line has its virtual time."""
        with open(runs.node("python/broadcast-flood.py"), encoding="utf-8") as file:
            program = file.read()
        learns = "        self.values.add(value)\n"
        self.assertIn(learns, program)
        changed = program.replace(learns, learns + '        print(f"learnt {value} of {sender}", file=sys.stderr, flush=True)\n')
        first = self.gyre(*FLOOD, "--p-loss", "0.2", "--bin", self.write("node.py", program, 0o755), status=1)
        again = self.gyre("replay", "store/latest", "--bin", self.write("changed.py", changed, 0o755), "--log-stderr",
                          "--store", "changed", status=1)
        self.assertEqual(again.digest(), first.digest())
        lines = re.findall(r"^(\d\.\d+)s n\d: learnt 0 of \w+$", again.out, re.M)
        self.assertGreater(len(lines), 1)
        self.assertEqual(lines, sorted(lines))
        self.assertIn("learnt 0 of c", "".join(self.read(f"changed/latest/node-logs/n{i}.log") for i in range(1, 6)))

    def test_changed_program_is_named(self):
        shutil.copy(runs.built("cpp-broadcast"), self.path("node"))
        self.gyre(*FLOOD, "--bin", "./node", status=0)
        shutil.copy(runs.built("cpp-broadcast-no-gossip"), self.path("node"))
        again = self.gyre("replay", "store/latest", status=1)
        Message("changed-since-run-recorded-2").assert_in(again.out)
        Message("changed-since-node-program").assert_in(again.out)
        os.remove(self.path("node"))
        gone = self.gyre("replay", "store/latest", status=254)
        self.assertEqual(gone.err, Message("program-run-node-not"))
        self.gyre("replay", "store/latest", "--bisect", status=125)
        self.gyre("replay", "store/latest", "--bin", runs.built("cpp-broadcast"), status=0)

    def test_strace_tells_all_calls_in_virtual_time_and_changes_nothing(self):
        # Beside the node: what lies elsewhere in /tmp is not there for it.
        echo = shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))
        script = self.write("node.sh", f"#!/bin/sh\ncat /etc/hostname /nowhere >&2\nsleep 0.25\nexec {echo}\n", 0o755)
        for options in ((), ("--thread-schedule", "random")):
            with self.subTest(options):
                first = self.gyre(*ECHO, "--bin", script, *options, status=0)
                again = self.gyre("replay", "store/latest", "--strict", "--strace", "n2", status=0)
                self.assertEqual(again.digest(), first.digest())
                Message("reproduced-digest").assert_in(again.out)
                calls = [line for line in again.out.splitlines() if re.match(r" +\d+\.\d{6} \[\d+\] ", line)]
                times = [float(line.split()[0]) for line in calls]
                self.assertGreater(len(times), 100)
                text = "\n".join(re.sub(r"^ +\S+ ", "", line) for line in calls)
                expected = [r'\[102\] wait4\(-1, 0x\w+, 0, NULL\) <held>',
                            r'\[104\] clock_nanosleep\(CLOCK_REALTIME, 0, \{0\.25000000[01]\}, 0x\w+\) <held until 0\.25']
                if not options:
                    expected += [
                        r'\[102\] (vfork\(\)|clone\(.*SIGCHLD.*\)) = 103 <passed>',
                        r'\[103\] resumed execve = 0 <passed>',
                        r'\[103\] openat\(AT_FDCWD, "/etc/hostname", O_RDONLY\) = 3 <passed>',
                        r'\[103\] openat\(AT_FDCWD, "/nowhere", O_RDONLY\) = -1 ENOENT \(No such file or directory\) <passed>',
                        r'\[103\] write\(2, "/nowhere", 8\) = 8 <unwatched>',
                        r'\[103\] exit_group\(1\) = \? <passed>\n\[103\] \+\+\+ exited with 1 \+\+\+\n',
                        # Who comes first hangs on how many files of locales the machine has.
                        r'\[102\] (resumed )?wait4\(-1, 0x\w+, 0, NULL\) = 103 <passed>\n',
                        r'\[102\] --- SIGCHLD ---\n',
                        r'\[104\] resumed clock_nanosleep\(CLOCK_REALTIME, 0, \{0\.25000000[01]\}, 0x\w+\) = 0 <answered>',
                        r'\[102\] execve\("SCRATCH/echo\.py", \["SCRATCH/echo\.py"\], 0x\w+\) <passed>',
                        r'\[102\] getrandom\(".+, 8, 0x1\) = 8 <answered>',
                        r'\[102\] rseq\(.*\) = -1 ENOSYS \(Function not implemented\) <refused>',
                        r'\[102\] read\(0, 0x\w+, \d+\) <held>\n\[102\] resumed read\(0, "\{.*, \d+\) = \d+ <passed>',
                        r'\[102\] write\(1, "\{.*, \d+\) = \d+ <\w+>']
                for line in expected:
                    self.assertRegex(text, line)

    def test_strace_of_nobody(self):
        self.gyre(*ECHO, "--bin", runs.built("cpp-echo"), status=0)
        wrong = self.gyre("replay", "store/latest", "--strace", "n7", status=254)
        self.assertEqual(wrong.err, Message("strace-run-no-node"))

    def test_until_leaves_the_processes_for_a_debugger(self):
        self.gyre(*ECHO, "--bin", runs.node("bad/spawn-wrapper.sh"), "--", runs.built("cpp-echo"), status=0)
        with subprocess.Popen([runs.GYRE, "replay", "store/latest", "--until", "0.5"], cwd=self.scratch, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as replay, \
                contextlib.ExitStack() as at_the_end:
            at_the_end.callback(replay.kill)  # else a failure here would wait for it
            told = ""
            while "Ctrl-C" not in told or not told.rstrip().endswith("."):
                line = replay.stdout.readline()
                self.assertTrue(line, told)
                told += line
            Message("stopped-virtual-time-processes").assert_in(told)
            Message("one-continued-leaves-simulation").assert_in(told)
            standing = re.findall(r"  (n\d)  \D+(\d+), 1 \D+  gdb -iex 'set sysroot /proc/(\d+)/root' /proc/\3/exe -p \3\n", told)
            self.assertEqual([row[:2] for row in standing], [("n1", "2"), ("n1", "3"), ("n2", "102"), ("n2", "103")])
            for _, _, pid in standing:
                with open(f"/proc/{pid}/status", encoding="utf-8") as file:
                    status = file.read()
                self.assertRegex(status, r"\nState:\tT \(stopped\)\n")
                self.assertRegex(status, r"\nTracerPid:\t0\n")
            replay.send_signal(signal.SIGINT)
            self.assertEqual(replay.wait(timeout=60), 130)
            self.assertEqual(replay.stderr.read(), "")
        for _, _, pid in standing:
            self.assertFalse(os.path.exists(f"/proc/{pid}"))

    def test_moved_program_has_the_same_digest(self):
        for program in (runs.built("cpp-echo"), runs.node("python/echo.py")):
            with self.subTest(program):
                first = self.gyre(*ECHO, "--bin", program, status=0)
                os.makedirs(self.path("some/where"), exist_ok=True)
                shutil.copy(program, self.path("some/where/else"))
                self.assertEqual(self.gyre(*ECHO, "--bin", "some/where/else", status=0).digest(), first.digest())

    def test_override_of_one_operation(self):
        self.gyre(*FLOOD, "--bin", runs.built("cpp-broadcast"), status=0)
        decisions = [json.loads(line) for line in self.read("store/latest/decisions.jsonl").splitlines()]
        operations = [decision for decision in decisions if decision["kind"] == "operation"]
        self.assertEqual(len(operations), sum(op["type"] == "invoke" for op in self.history()))
        self.write("fewer", json.dumps(dict(operations[3], value=0)))
        again = self.gyre("replay", "store/latest", "--override", "fewer", status=0)
        self.assertIn(f"\n  operations  {len(operations) - 1} (", again.out)
        Message("seed-replay-command-again").assert_in(again.out)

    def test_override_that_matches_nothing(self):
        first = self.gyre(*FLOOD, "--bin", runs.built("cpp-broadcast"), status=0)
        self.write("none", '{"kind": "delay", "key": "00000000000000aa", "value": 5}\n')
        again = self.gyre("replay", "store/latest", "--override", "none", status=0)
        Message("override-matched-nothing-kind", digest=first.digest()).assert_in(again.out)
        Message("override-matched-nothing").assert_in(again.out)
        self.write("many", "".join(f'{{"kind": "delay", "key": "{key:016x}", "value": 5}}\n' for key in range(130)))
        many = self.gyre("replay", "store/latest", "--override", "many", "--store", "store", status=0).out
        self.assertEqual(many.count('{"kind":"delay"'), 3)
        self.assertIn(" 127 ", many)
        Message("override-matched-nothing").assert_not_in(self.gyre("replay", "store/latest", status=0).out)
        self.write("junk", "half a line")
        self.assertEqual(self.gyre("replay", "store/latest", "--override", "junk", status=254).err,
                         Message("junk-override-line-not"))

    def test_first_difference_side_by_side(self):
        # The journal of another run, in the place of this one's.
        digest = self.gyre(*FLOOD, "--bin", runs.built("cpp-broadcast"), status=0).digest()
        record = self.read("store/latest/run.json")
        other = self.gyre(*FLOOD, "--jitter", "2", "--bin", runs.built("cpp-broadcast"), status=0).digest()
        self.write("store/latest/run.json", record.replace(digest, other))
        again = self.gyre("replay", "store/latest", status=3)
        Message("not-reproduced-first-difference").assert_in(again.out)
        left, right = re.findall("  (?:recorded|replayed) (.*)", again.out)
        self.assertNotEqual(left, right)

    def test_tampered_digest(self):
        digest = self.gyre(*FLOOD, "--bin", runs.built("cpp-broadcast"), status=0).digest()
        record = self.read("store/latest/run.json")
        self.write("store/latest/run.json", record.replace(digest, "0" * 32))
        again = self.gyre("replay", "store/latest", status=3)
        Message("not-reproduced-journals-equal", zeros="0" * 32, digest=digest).assert_in(again.out)
        journal = self.path("store/latest/journal")
        with open(journal, "r+b") as file:
            file.seek(os.path.getsize(journal) // 2)
            file.write(b"\0" * 40)
        again = self.gyre("replay", "store/latest", status=3)
        Message("not-reproduced-digests-differ", digest=digest).assert_in(again.out)

    def test_run_cut_short_has_nothing_to_compare(self):
        self.gyre(*ECHO, "--step-wall-limit", "2", "--bin", runs.built("bad-spins"), status=2)
        again = self.gyre("replay", "store/latest", status=2)
        self.assertEqual(again.out[again.out.rfind("The recorded run"):], Message("recorded-run-no-digest"))


class Doublecheck(runs.RunsTestCase):
    def assert_caught(self, done):
        self.assertEqual((done.status, done.json()["doublecheck"]), (3, "different"), str(done))
        Message("doublecheck-not-reproduced").assert_in(done.out)
        Message("node-depends-something-not").assert_in(done.out)

    def test_good_nodes(self):
        for workload, program in [("echo", runs.built("cpp-echo")), ("echo", runs.node("python/echo.py")),
                                  ("broadcast", runs.built("cpp-broadcast"))]:
            with self.subTest(program):
                done = self.gyre("test", "-w", workload, "--seed", "3", "--time-limit", "1", "--doublecheck", "--json",
                                 "--nodes", "n1,n2", "--bin", program, status=0)
                Message("doublecheck-second-run-other-3").assert_in(done.out)
                self.assertEqual(done.json()["doublecheck"], "equal")

    def test_every_leak_is_sealed(self):
        for leak in LEAKS:
            with self.subTest(leak):
                done = self.gyre(*ECHO, "--doublecheck", "--json", "--bin", runs.built("leaky-echo"), "--", leak,
                                 status=0)
                self.assertEqual((done.json()["doublecheck"], done.json()["grade"]), ("equal", "exact"))
                self.assertIn(done.digest(), self.gyre("replay", "store/latest", status=0).out)

    def test_what_cannot_be_sealed_is_caught(self):
        done = self.gyre(*ECHO, "--doublecheck", "--json", "--bin", runs.READS_FILE, "--",
                         self.changing_file(), status=3)
        self.assert_caught(done)
        self.assertIs(done.json()["valid"], True)

    def test_a_program_does_not_see_when_others_changed_its_directory(self):
        """Python looks at that time when it imports a module, and reads the directory again if it is another."""
        os.mkdir(self.path("elsewhere"))
        self.write("part.py", "import queue\nANSWER = 'echo_ok'\n")
        program = self.write("node.py", "#!/usr/bin/env python3\n"
                                        "import json, sys\n"
                                        "from part import ANSWER\n"
                                        "for line in sys.stdin:\n"
                                        "    request = json.loads(line)\n"
                                        "    body = request['body']\n"
                                        "    kind = 'init_ok' if body['type'] == 'init' else ANSWER\n"
                                        "    reply = {**body, 'type': kind, 'in_reply_to': body['msg_id']}\n"
                                        "    print(json.dumps({'src': request['dest'], 'dest': request['src'], 'body': reply}),"
                                        " flush=True)\n", 0o755)
        for seconds in (0, 0.5, 1):
            with self.subTest(seconds):
                os.utime(self.scratch, (time.time() + seconds,) * 2)
                done = self.gyre("test", "-w", "echo", "--bin", program, "--time-limit", "1", "--seed", "1",
                                 "--doublecheck", "--store", "elsewhere/store", status=0)
                Message("exactly-same").assert_in(done.out)

    def test_hash_seed_of_python(self):
        self.gyre(*ECHO, "--doublecheck", "--bin", runs.node("leaks/leaky-echo-hash.py"), status=0)


class Journal(runs.RunsTestCase):
    def test_filters(self):
        self.gyre(*FLOOD, "--nodes", "n1,n2,n3", "--bin", runs.built("cpp-broadcast"), status=0)

        def lines(*words):
            return self.gyre("journal", "store/latest", *words, status=0).out.splitlines()

        everything = lines()
        time = lambda line: float(re.match(r" *([\d.]+)s ", line).group(1))
        self.assertEqual([time(line) for line in everything], sorted(map(time, everything)))
        for words, holds in [
                (("--node", "n2"), lambda line: re.search(r"\bn2\b", line)),
                (("--type", "drop"), lambda line: re.match(r"\S*\s*\S+s  drop ", line)),
                (("--type", "broadcast_ok"), lambda line: '"type":"broadcast_ok"' in line or "  receive  " in line),
                (("--from", "1", "--to", "1.5"), lambda line: 1 <= time(line) <= 1.5)]:
            with self.subTest(words):
                chosen = lines(*words)
                self.assertEqual([line for line in chosen if not holds(line)], [])
                self.assertLess(len(chosen), len(everything))
                self.assertTrue(set(chosen) <= set(everything))
        self.assertGreater(len(lines("--type", "broadcast_ok", "--node", "n1")), 1)
        # Who receives is found by the message's number.
        acknowledged = lines("--type", "broadcast_ok")
        sent, received = ({re.search(r"#\d+", line).group(0) for line in acknowledged if f"s  {kind} " in line}
                          for kind in ("send", "receive"))
        self.assertTrue(received and received <= sent)
        self.assertEqual(len(lines("--from", "1", "--to", "1.5")), sum(1 <= time(line) <= 1.5 for line in everything))

    def test_it_has_the_clock_of_the_verdict_and_the_history(self):
        done = self.gyre("test", "-w", "unique-ids", "--seed", "1", "--time-limit", "2", "--rate", "20", "--bin",
                         runs.node("python/unique-ids-wrong.py"), status=1)
        place, begin, end = re.search(r"(n\d)\s+\(\D+\d+\D+\d+,\s+(\S+)\s+to\s+(\S+)\)", done.out).groups()
        # The verdict rounds times to milliseconds. The journal has all digits.
        begin, end = float(begin[:-1]), float(end[:-1])
        lines = self.gyre("journal", "store/latest", "--from", f"{max(begin - 0.0005, 0):.4f}", "--to", f"{end + 0.0005:.4f}",
                          status=0).out
        sent = re.findall(rf'(?m)^ *([\d.]+)s  send      c\d+ -> {place}  #\d+  \{{"type":"generate"', lines)[0]
        received = re.findall(rf'(?m)^ *([\d.]+)s  receive   {place} -> c\d+  #\d+$', lines)[0]
        self.assertEqual((round(float(sent), 3), round(float(received), 3)), (begin, end))
        self.assertIn(round(float(sent) * 1e9), {operation["time"] for operation in self.history()})

    def test_closed_pipe(self):
        self.gyre(*FLOOD, "--bin", runs.built("cpp-broadcast"), status=0)
        with subprocess.Popen([runs.GYRE, "journal", "store/latest"], cwd=self.scratch, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE) as reader:
            reader.stdout.readline()
            reader.stdout.close()
            self.assertEqual(reader.stderr.read(), b"")
            self.assertIn(reader.wait(timeout=30), (0, -13, 141))


if __name__ == "__main__":
    unittest.main(verbosity=2)
