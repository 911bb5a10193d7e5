#!/usr/bin/env python3
"""Programs that could cost far more under gyre than natively. The tests count work, and tests/bench measures time."""

import json
import os
import platform
import re
import shutil
import subprocess
import unittest

import runs

PLAIN = ("run", "--seed", 1, "--late", 0)
BENCHMARK = """#include <stdio.h>
#include <stdlib.h>
#include <time.h>
static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}
int main(int argc, char **argv) {
  unsigned long hash = 1, rounds = 0, work = atol(argv[1]);
  for (const double start = now(); now() - start < 0.3; ++rounds) {
    for (unsigned long i = 0; i < work; ++i) hash = (hash ^ i) * 1099511628211;
  }
  printf("%lu rounds, hash %lx\\n", rounds, hash);
}
"""
# Doubles the cost of a hash until one call takes 100 ms, as a program that derives a key from a password does.
CALIBRATION = """import hashlib, time
rounds, took = 1, 0
while took < 0.1:
    rounds, start = 2 * rounds, time.monotonic()
    hashlib.pbkdf2_hmac("sha256", b"a", b"b", rounds)
    took = time.monotonic() - start
"""
COUNTER = "#include <x86intrin.h>\nint main(void) { for (int i = 0; i < 100000; ++i) __rdtsc(); }\n"
# An echo node that sends each request to its peer and back, and logs what each system call returns.
RELAY = """#!/usr/bin/python3 -BS
import json, select, socket, sys, threading, time
def serve(listener):
    while True:
        with listener.accept()[0] as peer:
            while data := peer.recvmsg(3000)[0]:
                peer.sendall(data)
def attempt(call, *arguments):
    try:
        print(str(call(*arguments))[:30], time.monotonic_ns(), file=sys.stderr)
    except OSError as error:
        print(error, file=sys.stderr)
def relay(size):
    with socket.create_connection((other, 7000)) as peer, select.epoll() as epoll:
        peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        epoll.register(peer, select.EPOLLIN | select.EPOLLET)
        attempt(peer.recv, 1, socket.MSG_DONTWAIT)
        attempt(peer.send, bytes(size))
        attempt(epoll.poll)
        attempt(peer.recv, 1, socket.MSG_PEEK)
        attempt(peer.shutdown, socket.SHUT_WR)
        attempt(peer.send, b"late")
        attempt(peer.getsockopt, socket.SOL_SOCKET, socket.SO_ERROR)
        assert len(peer.makefile("rb").read()) == size
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        other = next(name for name in body["node_ids"] if name != body["node_id"])
        threading.Thread(target=serve, args=(socket.create_server(("", 7000)),)).start()
    else:
        relay(5 ** (count % 7))
    body = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
# The C library reads these files again for each lookup if their status seems to have changed.
RESOLVER_FILES = """import os
for path in ("/etc/nsswitch.conf", "/etc/resolv.conf"):
    seen = {(s.st_ino, s.st_size, s.st_mtime_ns, s.st_ctime_ns) for s in (os.fstat(os.open(path, os.O_RDONLY)), os.stat(path))}
    assert len(seen) == 1, (path, seen)
"""
# Each node responds to init, and then loops forever.
INIT_OK = '{"src": "n0", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}'
LOOP_IN_PYTHON = f"""import sys, threading, time
def tick():
    while True: time.sleep(0.01)
if sys.argv[1:]: threading.Thread(target=tick).start()
input()
print('{INIT_OK}', flush=True)
while sys.argv[0] != "done": pass
"""
LOOP_IN_C = f"""#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static volatile int done;
static void *tick(void *unused) {{ for (;;) usleep(10000); }}
int main(void) {{
  pthread_t thread;
  pthread_create(&thread, NULL, tick, NULL);
  getchar();
  puts({json.dumps(INIT_OK)});
  fflush(stdout);
  while (!done) {{}}
}}
"""
LOOP_IN_JAVASCRIPT = f"""process.stdin.once('data', (line) => {{
  require('fs').writeSync(1, '{INIT_OK}\\n');
  while (line[0] !== 0) {{}}
}});
"""
LOOP_IN_JAVA = f"""public class Loop {{
  static volatile boolean done;
  public static void main(String[] arguments) throws Exception {{
    System.in.read();
    System.out.println({json.dumps(INIT_OK)});
    while (!done) {{}}
  }}
}}
"""


class Costs(runs.RunsTestCase):
    def build(self, source):
        subprocess.run(["cc", "-O1", self.write("program.c", source), "-o", self.path("program")], check=True)

    def rounds(self, work):
        self.build(BENCHMARK)
        rounds = re.search(r"(\d+) rounds", self.gyre(*PLAIN, "--", "./program", work, status=0).out)[1]
        self.gyre("replay", status=0)
        return int(rounds)

    def test_a_loop_that_works_until_a_deadline_makes_few_rounds(self):
        self.assertLess(self.rounds(20_000), 3000)

    def test_a_loop_that_only_reads_the_clock_is_not_charged_more(self):
        self.assertGreater(self.rounds(10), 200_000)

    @runs.long
    def test_one_timed_computation_is_named(self):
        done = self.gyre(*PLAIN, "--step-wall-limit", 1, "--", "/usr/bin/python3", "-c", CALIBRATION)
        self.assertIn("If the program times its work", " ".join((done.out + done.err).split()))

    @unittest.skipUnless(platform.machine() == "x86_64", "RDTSC")
    def test_the_cycle_counter_rarely_stops_the_process(self):
        self.build(COUNTER)
        self.gyre(*PLAIN, "--", "./program", status=0)
        self.assertLess(int(re.search(r'"stops": *(\d+)', self.read("store/latest/run.json"))[1]), 10_000)

    def probes_of_loop(self, program, *arguments):
        """Checks that the run of a node in an endless loop completes and is deterministic."""
        os.mkdir(self.path("probes"))
        result = self.gyre("test", "-w", "echo", "--node-count", 1, "--time-limit", 1, "--seed", 1, "--doublecheck",
                           "--json", "--step-wall-limit", 60, "--bin", program, "--", *arguments,
                           env={**os.environ, "GYRE_PROBES": self.path("probes")}).json()
        self.assertEqual((result["reason"], result["grade"]), ("completed", "exact"))
        probes = {name.split("@")[0] for name in os.listdir(self.path("probes"))}
        self.assertIn("loop: a state repeats", probes)
        return probes

    @runs.long
    def test_a_lone_endless_loop_is_held(self):
        probes = self.probes_of_loop("/usr/bin/python3", self.write("loop.py", LOOP_IN_PYTHON))
        self.assertIn("loop: held until a signal", probes)

    @unittest.skipUnless(platform.machine() == "x86_64", "needs an instruction decoder")
    def test_a_timer_does_not_wake_a_spinning_thread(self):
        self.build(LOOP_IN_C)
        self.assertIn("loop: watched memory does not wake", self.probes_of_loop("./program"))

    @runs.long
    @unittest.skipUnless(platform.machine() == "x86_64", "needs hardware breakpoints")
    def test_an_interrupted_loop_is_not_proved_again(self):
        probes = self.probes_of_loop("/usr/bin/python3", self.write("loop.py", LOOP_IN_PYTHON), "with-timer")
        self.assertIn("loop: recognized at the breakpoint", probes)

    @runs.long
    @unittest.skipUnless(platform.machine() == "x86_64" and shutil.which("node"), "needs the work counter and Node.js")
    def test_a_javascript_loop_is_compiled_and_held(self):
        self.probes_of_loop(shutil.which("node"), self.write("loop.js", LOOP_IN_JAVASCRIPT))

    @runs.long
    @unittest.skipUnless(platform.machine() == "x86_64" and shutil.which("javac"), "needs the work counter and a JDK")
    def test_a_java_loop_is_compiled_and_held(self):
        subprocess.run(["javac", self.write("Loop.java", LOOP_IN_JAVA)], check=True)
        self.probes_of_loop(shutil.which("java"), "-cp", self.scratch, "Loop")

    def test_sockets_behave_the_same_with_and_without_the_fast_path(self):
        self.write("relay.py", RELAY, 0o755)
        options = ("--node-count", 2, "--rate", 100, "--time-limit", 2, "--latency", 1, "--seed", 1, "--doublecheck", "--json")
        self.assertEqual(self.gyre("test", "-w", "echo", "--bin", "./relay.py", *options, status=0).json()["grade"], "exact")

    def calls_for_each(self, unit, *options):
        """The system calls of gyre's own thread. Two runs of different lengths cancel the startup."""
        counts = []
        for seconds in "0.2", "1":
            output = subprocess.check_output(["strace", "-c", "-U", "calls,name", "-o", "calls", runs.GYRE, "test", "--seed", "1", "--json",
                                              "--rate", "100", "--time-limit", seconds, *options], cwd=self.scratch)
            counts.append((int(self.read("calls").split()[-2]), json.loads(output.splitlines()[-1])[unit]))
        return (counts[1][0] - counts[0][0]) / (counts[1][1] - counts[0][1])

    @runs.long
    def test_the_system_calls_of_an_operation(self):
        self.gyre("new", "python", "workload", status=0)
        self.assertLess(self.calls_for_each("operations", "--nemesis", "none"), 255)

    @runs.long
    def test_the_system_calls_of_a_message(self):
        self.assertLess(self.calls_for_each("messages", "-w", "broadcast", "--node-count", "5", "--bin", runs.built("cpp-broadcast-flood")), 7)

    def test_the_resolver_files_seem_unchanged(self):
        self.gyre(*PLAIN, "--", "/usr/bin/python3", "-c", RESOLVER_FILES, status=0)

    @runs.long
    def test_the_first_seeds_of_a_workload_program_are_small(self):
        self.gyre("new", "python", "workload", status=0)
        self.gyre("sweep", "--seeds", "101-104", "--jobs", 1, "--time-limit", 3, "--nemesis", "none", "--out", "out.jsonl", status=0)
        counts = [json.loads(line)["operations"] for line in self.read("out.jsonl").splitlines()]
        self.assertEqual(len(counts), 4)
        self.assertLess(max(counts), 60)


if __name__ == "__main__":
    unittest.main()
