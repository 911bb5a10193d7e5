#!/usr/bin/env python3
"""A plain sweep finds a forgotten lock in each language and kind of server, and its report names the line."""

import json
import os
import re
import shutil
import unittest

import runs
import stack

SWEEP = ("sweep", "--time-limit", 5, *runs.FIRST_FAILURE)
IDS = ("-w", "unique-ids", "--node-count", 2, "--bin")
BUILD_IDS = "c++ -g -O2 -pthread ids.cpp -o ids"
SERVER = """#!/usr/bin/python3 -BS
import socket, threading
issued = 0
def serve(peer):
    global issued
    while peer.recv(1):  # race
        name = "{}".format(issued)  # race
        issued += 1  # race
        peer.send(name.encode())
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
"""
WORKLOAD = """#!/usr/bin/python3 -BS
import socket
import gyre
class Ids(gyre.Workload):
    checker = "unique-ids"
    def connect(self, node):
        self.link = socket.create_connection((node, 7000))
    def generate(self, draw):
        return {"f": "generate"}
    def invoke(self, node, op):
        self.link.send(b"x")
        return self.link.recv(100).decode()
gyre.main(Ids)
"""
# The same server, with a process for each client.
FORKING_SERVER = """#include <netinet/in.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>
int main(void) {
  int *issued = mmap(0, 4, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0), peer;
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(7000)};
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) return 1;
  do peer = accept(listener, 0, 0); while (fork());
  for (char byte; read(peer, &byte, 1) == 1;) {
    int id = *issued;  // race
    *issued = id + 1;  // race
    dprintf(peer, "%d", id);
  }
}
"""


class Locks(stack.StackTestCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(os.path.join(runs.HERE, "locks"), self.scratch, dirs_exist_ok=True)

    def finds(self, source, *words):
        """The last pause, and the line of the other thread, must both have the comment "race"."""
        self.gyre(*SWEEP, "--seeds", "1-30", *words, status=1, env=self.env, timeout=600)
        shrunk = self.gyre("shrink", "--json", "--time-budget", 600, status=1, env=self.env, timeout=700)
        self.assertRegex(shrunk.out, ", (1 pause|2 pauses), ")  # the first of two decides which thread arrives first
        self.assertLessEqual(shrunk.json()["after"]["operations"], 4)
        report = self.gyre("explain", env=self.env).out
        for action in "is paused for [^:]+", "runs":
            lines = re.findall(rf"\d of \w+ {action}: {source}:(\d+)", report)
            self.assertTrue(lines, report)
            self.assertRegex(self.read(source).splitlines()[int(lines[-1]) - 1], "race$", report)
        return report

    def finds_only_without_lock(self, source, *words):
        seeds = "1-200" if runs.ALL else "2-2"
        passed = self.gyre(*SWEEP, "--seeds", seeds, *words, "locked", status=0, timeout=3000)
        self.assertNotRegex(passed.out, "pause")
        return self.finds(source, *words)

    @runs.long
    def test_cpp(self):
        self.sh(BUILD_IDS)
        self.finds_only_without_lock("ids.cpp", *IDS, "./ids", "--")

    @runs.long
    def test_python(self):
        self.finds_only_without_lock("ids.py", *IDS, "./ids.py", "--")

    @runs.languages
    def test_go(self):
        self.sh("go build broadcast.go && go build echo.go")
        self.finds_only_without_lock("broadcast.go", "-w", "broadcast", "--node-count", 2, "--bin", "./broadcast", "--")
        report = self.finds_only_without_lock("echo.go", "-w", "echo", "--node-count", 2, "--bin", "./echo", "--")
        self.assertIn("fatal error: concurrent map writes", report)

    @runs.slow
    @runs.languages
    def test_java(self):
        self.sh("javac Counter.java")
        self.finds_only_without_lock("Counter.java", "-w", "g-counter", "--node-count", 1, "--bin", "java", "--",
                                     "-cp", self.scratch, "Counter")

    @runs.languages
    def test_rust(self):
        self.sh("rustc -g set.rs")
        self.finds_only_without_lock("set.rs", "-w", "g-set", "--node-count", 1, "--bin", "./set", "--")

    @runs.slow
    @runs.languages
    def test_a_report_of_the_race_detector_is_a_failure(self):
        self.sh("go build -race broadcast.go")
        test = ("test", "-w", "broadcast", "--node-count", 2, "--time-limit", 3, "--seed", "s2", "--bin", "./broadcast", "--json")
        self.assertEqual(self.gyre(*test, "--doublecheck", "--", "locked", status=0).json()["grade"], "exact")
        self.assertEqual(self.gyre(*test, "--thread-schedule", "fifo", status=1).json()["anomaly"], "data-race")
        self.assertIn("broadcast.go:40", self.gyre("explain").out)

    def write_workload(self):
        shutil.copy(os.path.join(runs.ROOT, "workloads/sdk/workload/gyre.py"), self.scratch)
        return self.write("workload.py", WORKLOAD, 0o755)

    @runs.long
    def test_a_service(self):
        self.write("server.py", SERVER, 0o755)
        self.finds("server.py", "-w", self.write_workload(), "--service", "ids=./server.py")

    @runs.long
    def test_the_processes_of_a_container(self):
        self.project("  ids: {image: busybox, command: /server, volumes: ['./server:/server']}\n", {"server.c": FORKING_SERVER})
        self.sh("cc -g -static server.c -o server")
        self.finds("server.c", "-w", self.write_workload(), "--compose", "compose.yaml")

    @runs.long
    def test_bisect_and_replay_after_an_edit(self):
        self.sh(BUILD_IDS)
        self.gyre(*SWEEP, "--seeds", "1-30", *IDS, "./ids", status=1)
        self.assertIn(" at ids.cpp:19", self.gyre("bisect", "--json", "--time-budget", 600, status=0).json()["text"])
        self.gyre("save", "store/latest", "seeds/ids.json", "--regression", "--nearby", 8, status=0)
        self.sh(f"sed -i '1i // One more line.' ids.cpp && {BUILD_IDS}")
        self.assertIn("ids.cpp:20", self.gyre("replay", "seeds/ids.json", status=1).out)
        self.sh(f"sed -i 's/if (locks) //' ids.cpp && {BUILD_IDS}")
        self.gyre("replay", "seeds/ids.json", "--nearby", 4, status=0)

    def test_a_pass_says_whether_threads_were_paused(self):
        sweep = ("sweep", "-w", "echo", "--node-count", 1, "--time-limit", 1, "--seeds", "1-4", "--bin")
        threaded = runs.built("cpp-echo-pool")
        for words in ("--fixed",), ("--thread-schedule", "fifo"), ("--parity", "maelstrom"):
            self.assertIn("No thread was paused", self.gyre(*sweep, threaded, *words, status=0).out)
        for program in threaded, runs.built("cpp-echo"):
            self.assertNotIn("pause", self.gyre(*sweep, program, status=0).out)
        longer = (*sweep[:-3], "--rate", 10, "--seeds", "1-21", "--bin", threaded)
        self.assertRegex(self.gyre(*longer, status=0).out, "Threads paused in [1-7] seed")
        self.assertNotIn("pause", self.gyre(*longer, "--thread-schedule", "brief", status=0).out)

    def test_a_node_with_one_thread_has_no_extra_stops(self):
        stops = []
        for schedule in "fifo", "brief":
            self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--node-count", 1, "--concurrency", 1,
                      "--seed", 1, "--thread-schedule", schedule, status=0)
            stops.append(self.record()["nodes"][0]["stops"])
        self.assertAlmostEqual(*stops, delta=5)  # the drawn addresses cost a few at the start

    @runs.long
    def test_coverage_leaves_the_pauses_unchanged(self):
        digests = []
        for words in (), ("--coverage", "lines.info"):
            self.gyre(*SWEEP, "--seeds", "2-2", "-o", "out", *words, *IDS, "./ids.py", "--", "locked", status=0)
            digests.append(json.loads(self.read("out"))["digest"])
        self.assertEqual(*digests)


if __name__ == "__main__":
    unittest.main()
