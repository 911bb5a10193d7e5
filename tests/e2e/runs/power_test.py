#!/usr/bin/env python3
"""Power failures and crashes between calls: each way to forget a sync is convicted by the faults that reveal it alone."""

import itertools
import os
import re
import signal
import subprocess
import unittest

import runs
from golden import Message

RUN = ("-w", "lin-kv", "--node-count", "1", "--concurrency", "4", "--rate", "20", "--time-limit", "20",
       "--nemesis-interval", "2", "--bin")
SWEEP = ("sweep", "--fixed", *RUN, runs.built("cpp-disk-kv"))
FEW, UNTIL_FOUND = ("--seeds", "1-10"), ("--seeds", "1-60", *runs.FIRST_FAILURE)
KILL, POWER = ("--nemesis", "kill"), ("--nemesis", "power")
AT_CALL = ("--crash-at", "call")

# The mistake, and the faults that convict it.
NODES = [
    (None, ()),
    ("acknowledges-first", (POWER, POWER + AT_CALL)),
    ("forgets-directory", (POWER, POWER + AT_CALL)),
    ("syncs-in-two-steps", (KILL + AT_CALL, POWER + AT_CALL)),
]

# As etcd does at each start: a log, and a spare one that is made anew.
RESERVES_LOGS = """#!/usr/bin/env python3
import os, sys
if os.path.exists("spare"):
    os.remove("spare")
for name in ("log", "spare"):
    os.posix_fallocate(os.open(name, os.O_CREAT | os.O_WRONLY), 0, 64_000_000)
os.execv(sys.argv[1], sys.argv[1:])
"""

RESIZES = """#!/usr/bin/env python3
import json, os, sys
files = {"memory": os.memfd_create("arena"), "disk": os.open("data", os.O_CREAT | os.O_WRONLY)}
print("start", file=sys.stderr)
for size, line in enumerate(sys.stdin, 1):
    for name, file in files.items():
        os.ftruncate(file, size)
        print(name, file=sys.stderr)
    message = json.loads(line)
    reply = {**message["body"], "type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""

MANY_FILES = """#!/usr/bin/env python3
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        for i in range(500):
            with open(f"file-{i}", "w") as file:
                file.write("text")
    reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""


# Echo that gives up when a file cannot be synced.
SYNCS = """#!/usr/bin/env python3
import json, os, sys
log = open("log", "a")
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    log.write(line)
    log.flush()
    os.fsync(log.fileno())
    reply = {**body, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""


class PowerFailures(runs.RunsTestCase):
    def test_a_story_names_the_only_fault_between_a_write_and_its_loss(self):
        self.write("faults.jsonl", '{"at": 0, "f": "kill", "nodes": ["n0"]}\n{"at": "100ms", "f": "start", "files": "kept"}\n'
                                   '{"at": "2900ms", "f": "power-off", "nodes": ["n0"]}\n{"at": "2990ms", "f": "power-on"}\n')
        self.gyre("test", "-w", "g-set", "--bin", runs.built("cpp-g-set"), "--node-count", 1, "--time-limit", 3,
                  "--rpc-timeout", 0.5, "--faults", "faults.jsonl", "--seed", 1, status=1)
        self.assertRegex(self.gyre("explain", status=0).out, r"\*\*2\.9\d+ s\*\*  gyre cuts the power of n0")

    def test_only_a_power_failure_changes_the_boot_id(self):
        self.write("node", f"#!/bin/sh\ncat /proc/sys/kernel/random/boot_id >&2\nexec {runs.built('cpp-echo')}\n", 0o755)
        self.write("faults.jsonl", '{"at": "1s", "f": "kill", "nodes": ["n0"]}\n{"at": "2s", "f": "start", "files": "kept"}\n'
                                   '{"at": "3s", "f": "power-off", "nodes": ["n0"]}\n{"at": "4s", "f": "power-on"}\n')
        self.gyre("test", "-w", "echo", "--bin", "./node", "--node-count", 2, "--time-limit", 5, "--faults", "faults.jsonl",
                  "--seed", 1, status=0)
        logs = self.read("store/latest/node-logs/n0.log") + self.read("store/latest/node-logs/n1.log")
        first, restarted, rebooted, other_node = re.findall(r"[-0-9a-f]{36}", logs)
        self.assertEqual(first, restarted)
        self.assertEqual(len({first, rebooted, other_node}), 3)

    @runs.long
    def test_what_a_forgotten_sync_costs(self):
        cells = itertools.product(NODES, (KILL, POWER, KILL + AT_CALL, POWER + AT_CALL))
        for (bug, convicted_by), faults in runs.sample(cells, 3):
            with self.subTest(f"{bug} {' '.join(faults)}"):
                wrong = faults in convicted_by
                done = self.gyre(*SWEEP, *faults, *(UNTIL_FOUND if wrong else FEW),
                                 *(("--", "--bug", bug) if bug else ()), status=1 if wrong else 0)
                if wrong:
                    self.assertIn("invalid  nonlinearizable", done.out)

    def test_a_failure_is_replayed_and_said_in_words(self):
        done = self.gyre("test", *RUN, runs.built("cpp-disk-kv"), *POWER, "--seed", "4", "--doublecheck", "--", "--bug",
                         "forgets-directory", status=1)
        Message("lost-renaming-snapshot-new").assert_in(done.out)
        Message("reproduced-digest").assert_in(self.gyre("replay", "store/latest", status=1).out)

    def test_a_write_that_is_lost_after_the_last_operation_on_its_key(self):
        faults = self.write("off.jsonl", '{"at": 2900000000, "f": "power-off", "kind": "one", "nodes": ["n0"]}\n')
        run = ("test", *RUN, runs.built("cpp-disk-kv"), "--time-limit", "3", "--faults", faults, "--seed", "1")
        wrong = ("--", "--bug", "acknowledges-first")
        Message("explains-read-null").assert_in(self.gyre(*run, *wrong, status=1).out)
        self.gyre(*run, "--parity", "maelstrom", *wrong, status=0)  # Maelstrom never looks.
        result = self.gyre(*run, "--disk", "posix", status=0)
        self.assertNotIn("no effect", result.out + result.err)

    def test_many_files_without_a_sync(self):
        """A few are named, and the rest counted. Where gyre may not open them all, the run says so, and is not exact."""
        writes = ("-w", "echo", "--bin", self.write("node.py", MANY_FILES, 0o755), "--node-count", "1", "--time-limit", "2",
                  "--seed", "1", "--faults", self.write("off.jsonl", '{"at": 1000000000, "f": "power-off", "nodes": ["n0"]}\n'))
        Message("byte-unsynced-writes-more").assert_in(self.gyre("test", *writes, status=0).out)
        done = runs.subprocess.run(["prlimit", "--nofile=400", runs.GYRE, "test", *writes], cwd=self.scratch, text=True,
                                   capture_output=True, check=False)
        Message("changed-more-files-without").assert_in(done.stdout)
        self.assertIn("determinism leaky", done.stdout)

    def test_only_a_change_on_the_disk_is_a_crash_point(self):
        self.write("node.py", RESIZES, 0o755)
        self.write("kill.jsonl", '{"at": "500ms", "f": "kill", "nodes": ["n0"], "changes": 1}\n')
        self.gyre("test", "-w", "echo", "--bin", "./node.py", "--node-count", 1, "--time-limit", 2, "--seed", 1,
                  "--faults", "kill.jsonl", status=0)
        # The node dies between the two calls, and starts again.
        self.assertIn("memory start", " ".join(re.findall("memory|disk|start$", self.read("store/latest/node-logs/n0.log"), re.M)))

    def test_bad_disks_are_the_same_twice(self):
        self.gyre("test", *RUN, runs.built("cpp-disk-kv"), "--nemesis", "disk", "--disk-faults", "slow", "--seed", "1",
                  "--doublecheck", status=0)

    def test_who_ends_because_of_a_bad_disk_starts_again(self):
        run = ("test", "-w", "echo", "--bin", self.write("node.py", SYNCS, 0o755), "--node-count", "1", "--time-limit", "10",
               "--seed", "1", "--doublecheck", "--faults")
        fails = '{"at": 2000000000, "f": "start-disk-fault", "kind": "fsync-error", "nodes": ["n0"]}\n'
        done = self.gyre(*run, self.write("fails.jsonl", fails + '{"at": 5000000000, "f": "stop-disk-fault"}\n'), status=0)
        Message("exit-ended-exit-after").assert_in(done.out)
        history = self.read("store/latest/history.txt")
        self.assertIn("started", history)
        self.assertRegex(history.split("started")[-1], r":ok\s+:echo|ok\s+echo")  # it answers again

    @runs.long
    def test_sqlite_loses_what_its_documentation_says(self):
        for mode, seeds, status in [(("DELETE", "EXTRA"), ("--seeds", "11-13"), 0), (("DELETE", "FULL"), UNTIL_FOUND, 1)]:
            with self.subTest(mode):
                self.gyre("sweep", "--fixed", *RUN, runs.node("python/sqlite-kv.py"), *POWER, *AT_CALL, *seeds, "--", *mode,
                          status=status)

    def test_room_that_each_start_reserves_again_takes_no_memory(self):
        faults = self.write("faults.jsonl", "".join(f'{{"at": "{second}s", "f": "kill", "nodes": ["n0"]}}\n'
                                                    f'{{"at": "{second}.5s", "f": "start", "files": "kept"}}\n' for second in (1, 2, 3)))
        self.gyre("test", "-w", "echo", "--node-count", "1", "--time-limit", "5", "--seed", "1", "--faults", faults,
                  "--bin", self.write("node.py", RESERVES_LOGS, 0o755), "--", runs.built("cpp-echo"), status=0)
        # The node cannot tell, so this looks from outside.
        with subprocess.Popen([runs.GYRE, "replay", "--until", "4.5"], cwd=self.scratch, text=True, stdout=subprocess.PIPE) as replay:
            try:
                pid = next(found[1] for line in replay.stdout if (found := re.search(r"gdb.* -p (\d+)", line)))
                files = [os.stat(f"/proc/{pid}/cwd/{name}") for name in ("log", "spare")]
            finally:
                replay.send_signal(signal.SIGINT)
        self.assertEqual([(file.st_size, file.st_blocks < 100) for file in files], [(64_000_000, True)] * 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
