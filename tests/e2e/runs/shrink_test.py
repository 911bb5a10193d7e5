#!/usr/bin/env python3
"""Shrinking: of runs that fail, small ones that fail the same way, are stored, and replay like any other."""

import json
import os
import re
import shutil
import signal
import subprocess
import unittest

import runs
from golden import Message

NEAR = ("--rate", "100", "--time-limit", "5")

# Workload, program, its --bug, options; what it is convicted of; and how many operations and faults are left at most.
# What is right about the program is the same without the --bug, or in another program.
ROWS = [
    ("broadcast", "cpp-broadcast-flood", None, runs.CUT, "lost", 2),
    ("g-set", "cpp-g-set", "overwrites", runs.CUT, "lost", 4),
    ("lin-kv", "cpp-lin-kv-proxy", "reads-seq-kv", runs.CUT, "nonlinearizable", 10),
    # Operations that time out hold up others, which fail only at their own time.
    ("lin-kv", "cpp-disk-kv", "forgets-directory", ("--node-count", "1", "--time-limit", "20", "--nemesis", "power"),
     "nonlinearizable", 5),
    ("pn-counter", "cpp-pn-counter", "double-counts", runs.CUT, "wrong-final-read", 3),
    ("txn-rw-register", "cpp-txn-occ", "lost-update", (*NEAR, "--consistency-models", "cursor-stability"),
     "lost-update", 4),
]
TWINS = {"cpp-broadcast-flood": "cpp-broadcast"}
RAFT = ("lin-kv", "cpp-raft", "reads-locally", runs.CUT)


class Shrink(runs.RunsTestCase):
    @runs.slow
    def test_wrong_nodes(self):
        for workload, program, bug, options, anomaly, most in ROWS if runs.ALL else ROWS[:2]:
            with self.subTest(f"{program} {bug}"):
                store = self.convict(workload, program, bug, options)
                before = json.loads(self.read(f"{store}/run.json"))
                done = self.gyre("shrink", store, "--time-budget", "120", status=1, timeout=200)
                after = json.loads(self.read("store/latest/run.json"))
                self.assertEqual((before["result"]["anomaly"], after["result"]["anomaly"]), (anomaly, anomaly), str(done))
                config = after["config"]
                left = (after["result"]["operations"], len(config["faults"]), len(config["nodes"]))
                self.assertLessEqual(left[0] + left[1], most, str(done))
                Message("shrinking", store=store).assert_in(done.out)
                begun = sum("kind" in fault for fault in config["faults"])  # The summary counts a fault and its end as one.
                Message("operation-fault-node-operations", operations=left[0], faults=begun, nodes=left[2]).assert_in(
                    done.out)
                # The story fits a screen.
                self.assertLess(done.out.count("\n"), 60, done.out)
                # It is a run like any other: replayed, kept, and shrunk to itself.
                again = self.gyre("replay", "store/latest", "--strict", status=1)
                Message("reproduced-digest").assert_in(again.out)
                # And the bug is in it: not even a small run convicts what is right.
                # Beside its wrapper, which leaves the arguments out: a node sees no other part of /tmp.
                shutil.copy(runs.built(TWINS.get(program, program)), self.path("right"))
                twin = self.write("twin.sh", "#!/bin/sh\nexec ${0%/*}/right\n", 0o755)
                mended = self.gyre("replay", "store/latest", "--bin", twin)
                self.assertNotIn("\nINVALID", mended.out)
                self.gyre("save", "store/latest", f"seeds-{program}-{bug}.json", status=0)

    def failing_runs(self, count, *options):
        self.gyre("sweep", "--seeds", "1-200", "--stop-after", count, "--jobs", 1, "--doublecheck-ratio", 0, "--out", "runs.jsonl",
                  *options, status=1, timeout=600)
        stores = [run["store"] for run in map(json.loads, self.read("runs.jsonl").splitlines()) if run["valid"] is False]
        self.assertGreaterEqual(len(stores), count)
        return stores[:count]

    def shrink_and_compare(self, store, budget=900):
        """Returns the result's size, and the number of runs."""
        result = self.gyre("shrink", store, "--jobs", 1, "--time-budget", budget, "--json", status=1, timeout=1000).json()
        records = [json.loads(self.read(f"{each}/run.json")) for each in (store, result["store"])]
        before, after = ((each["result"]["operations"], sum("kind" in fault for fault in each["config"]["faults"]),
                          len(each["config"]["nodes"])) for each in records)
        self.assertEqual(after, tuple(map(min, before, after)))
        self.assertEqual(*((each["result"]["anomaly"], each["result"]["site"]) for each in records))
        self.gyre("replay", result["store"], "--strict", status=1)
        return after, sum(each["runs"] for each in result["passes"])

    @runs.long
    def test_the_result_is_never_larger_and_has_the_same_failure(self):
        """Sweeps draw the load and the network. Short budgets check the runs in the middle of a search."""
        for workload, program, bug, *_ in ROWS[1:3] + ROWS[4:5]:
            for store in self.failing_runs(8 if runs.ALL else 2, "-w", workload, "--node-count", 3, "--time-limit", 4, "--p-duplicate", 0.05,
                                           "--nemesis", "partition,pause,lag", "--bin", runs.built(program), "--", "--bug", bug):
                with self.subTest(store):
                    self.shrink_and_compare(store, 0.4)
                    self.shrink_and_compare(store)

    @runs.slow
    def test_any_failing_seed_of_a_busy_raft_becomes_readable(self):
        for store in self.failing_runs(3, "-w", "lin-kv", "--node-count", 3, "--time-limit", 30, "--nemesis", "kill,partition", "--rate", 100,
                                       "--start-gap", 0, "--thread-schedule", "fifo",
                                       "--bin", runs.built("cpp-durable-raft"), "--", "--bug", "compares-terms-only"):
            with self.subTest(store):
                (operations, faults, _), count = self.shrink_and_compare(store)
                self.assertTrue(operations <= 10 and faults <= 3 and count <= 300, (operations, faults, count))

    def test_operations_are_sequential_and_begin_at_round_times(self):
        self.gyre("test", "-w", "unique-ids", "--bin", f"{runs.NODES}/python/unique-ids-wrong.py", "--seed", 1, "--node-count", 2, "--rate", 1000,
                  "--client-latency", 5, "--time-limit", 0.1, status=1)
        self.gyre("shrink", status=1)
        history = self.history()
        self.assertEqual([op["type"] for op in history], ["invoke", "ok"] * 2)
        self.assertEqual([op["time"] % 100_000_000 for op in history[::2]], [0, 0])

    def test_a_report_says_which_items_may_not_be_needed(self):
        self.gyre("test", "-w", "unique-ids", "--bin", f"{runs.NODES}/python/unique-ids-wrong.py", "--seed", 1, "--node-count", 2, "--rate", 1000,
                  "--time-limit", 0.1, status=1)
        Message("items-not-needed").assert_not_in(self.gyre("shrink", status=1).out)
        # This run has a delay that the shrinker has not seen.
        delay = next(line for line in map(json.loads, reversed(self.read("store/latest/decisions.jsonl").splitlines()))
                     if line["kind"] == "delay" and line["at"] < self.history()[-1]["time"])
        self.write("later", json.dumps({**delay, "value": delay["value"] + 1000}))
        self.gyre("replay", "--override", "later", "--store", "store", status=1)
        Message("items-not-needed").assert_in(self.gyre("explain", status=0).out)
        self.write("store/latest/shrunk", "loss")
        Message("delays-not-tested").assert_in(self.gyre("explain", status=0).out)
        self.write("store/latest/shrunk", "delay\nloss")
        Message("items-not-needed").assert_not_in(self.gyre("explain", status=0).out)

    def test_a_report_of_a_client_keeps_its_lines_and_counts_no_operations(self):
        line = "E AssertionError: " + "a long line of a test runner " * 5 + "ends here"
        client = self.write("client.sh", f"#!/bin/sh\necho '{line}' >&2\nexit 1\n", 0o755)
        tested = self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--client", client, "--node-count", 1, "--time-limit", 1,
                           "--seed", 1, status=1).out
        shrunk = self.gyre("shrink", status=1).out
        for output in tested, self.gyre("explain", "--full", status=0).out:
            self.assertIn(f"    {line}\n", output)
        Message("only-client-requests").assert_in(shrunk)

    @runs.wide
    def test_the_result_does_not_depend_on_the_number_of_jobs(self):
        store = self.convict(*ROWS[1][:4])
        digests = set()
        for jobs in ("1", "2", "3"):
            self.gyre("shrink", store, "--jobs", jobs, "--time-budget", "300", status=1, timeout=300)
            digests.add(json.loads(self.read("store/latest/run.json"))["result"]["digest"])
        self.assertEqual(len(digests), 1)

    @runs.long
    def test_a_crash_stays_at_its_place(self):
        # Dies at the third request in one way, at any other in another: fewer requests are another failure.
        node = self.write("node.py", '''#!/usr/bin/env python3
import json, sys
count = 0
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "echo":
        count += 1
        if count == 3:
            sys.exit("third of %d" % body["msg_id"])
    reply = dict(body, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
''', 0o755)
        self.gyre("test", "-w", "echo", "--bin", node, "--seed", "1", "--node-count", "3", "--time-limit", "5", "--rate",
                  "20", "--env", "PATH=/usr/bin:/bin", status=1)
        self.assertEqual(json.loads(self.read("store/latest/run.json"))["result"]["site"], "exit 1: third of #")
        done = self.gyre("shrink", "store/latest", status=1)
        self.assertRegex(done.out, r"\n3 operations, 0 faults, 1 node, ")
        Message("exit-ended-exit").assert_in(done.out)

    def test_a_smaller_run_that_fails_differently_is_rejected(self):
        node = self.write("node.sh", """#!/bin/bash
read -r init
echo '{"src": "n0", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}'
for request in 1 2 3; do
  read -r -t 1 line || { echo "too few requests" >&2; exit 1; }
done
echo "the third request" >&2
exit 1
""", 0o755)
        self.gyre("test", "-w", "echo", "--bin", node, "--seed", "1", "--node-count", "1", "--concurrency", "4", "--time-limit", "2",
                  "--rate", "20", status=1)
        before = json.loads(self.read("store/latest/run.json"))["result"]
        self.gyre("shrink", "store/latest", "--jobs", "1", status=1)
        after = json.loads(self.read("store/latest/run.json"))["result"]
        self.assertEqual((before["site"], after["site"], after["operations"]), (*["exit 1: the third request"] * 2, 3))

    @runs.long
    def test_ctrl_c_keeps_the_best_so_far(self):
        store = self.convict(*RAFT)
        with subprocess.Popen([runs.GYRE, "shrink", store, "--jobs", "1", "--time-budget", "600"], cwd=self.scratch, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as shrink:
            begun = shrink.stdout.readline()
            Message("shrinking", store=store).assert_in(begun)
            shrink.send_signal(signal.SIGINT)
            out, err = shrink.communicate(timeout=120)
        self.assertEqual((shrink.returncode, runs.PROGRESS.sub("", err)), (1, ""), begun + out)
        Message("interrupted-best-far").assert_in(begun + out)
        Message("reproduced-digest").assert_in(self.gyre("replay", "store/latest", status=1).out)

    @runs.long
    def test_the_time_budget(self):
        store = self.convict(*RAFT)
        done = self.gyre("shrink", store, "--time-budget", "0.001", "--jobs", "1", status=1)
        Message("time-budget-best-far").assert_in(done.out)
        self.assertLess(int(re.search(r"\sin\s+(\d+)\s+runs?,", done.out).group(1)), 10)

    def test_the_deadline_stops_a_running_candidate(self):
        # A run in which the third request does not come would compute until the step's wall limit.
        node = self.write("node.sh", """#!/bin/bash
read -r init
echo '{"src": "n0", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}'
for request in 1 2 3; do
  read -r -t 1 line || while :; do /bin/true; done
done
exit 1
""", 0o755)
        self.gyre("test", "-w", "echo", "--bin", node, "--seed", "1", "--node-count", "1", "--concurrency", "4", "--time-limit", "2",
                  "--rate", "20", "--step-wall-limit", "1000", "--service-time", "0.001", "--rpc-timeout", "1000", status=1)
        done = self.gyre("shrink", "--time-budget", "2", "--json", status=1, timeout=100)
        self.assertFalse(json.loads(done.out.splitlines()[-1])["finished"])
        Message("time-budget-best-far").assert_in(done.out)
        run = re.search(r"^Continue the search: +\S+ shrink (\S+) --time-budget 60$", done.out, re.M)[1]
        self.assertTrue(os.path.samefile(self.path(run), self.path("store/latest")))

    def test_a_search_without_time_for_a_second_run_makes_none(self):
        self.gyre("test", "-w", "unique-ids", "--bin", os.path.join(runs.NODES, "python/unique-ids-wrong.py"), "--seed", "1",
                  "--node-count", "2", "--time-limit", "2", "--env", "PATH=/usr/bin:/bin", status=1)
        done = self.gyre("shrink", "store/latest", "--time-budget", "0.001", "--store", "other", "--json", status=1)
        self.assertFalse(done.json()["finished"])
        # The file has the run's wall time, which a second run would change.
        self.assertEqual(self.read("other/latest/run.json"), self.read("store/latest/run.json"))
        self.gyre("replay", done.json()["store"], "--strict", status=1)

    def test_kept_operations_stay_at_their_nodes(self):
        """The clients are saturated, so they would take other operations after a removal."""
        self.gyre("test", "-w", "unique-ids", "--bin", os.path.join(runs.NODES, "python/unique-ids-wrong.py"), "--seed", "1",
                  "--node-count", "3", "--rate", "1000", "--client-latency", "5", "--time-limit", "0.2", "--env", "PATH=/usr/bin:/bin", status=1)
        done = self.gyre("shrink", "--jobs", "1", "--json", status=1)
        result = json.loads(done.out.splitlines()[-1])
        self.assertEqual(result["passes"][0], {"name": "witness", "runs": 1, "successes": 1})
        self.assertEqual((result["after"]["operations"], result["after"]["nodes"], result["finished"]), (2, 2, True))
        self.assertNotIn(" shrink", self.gyre("replay", "--strict", status=1).out)
        self.write("losses.jsonl", '{"kind": "loss", "key": "*", "value": 0}\n')
        self.assertNotRegex(self.gyre("replay", "--override", "losses.jsonl", status=1).out, '"kind":"(loss|client)"')
        self.assertNotIn("will tell", self.gyre("explain", status=0).out)

    def crashing_service(self, exits):
        self.write("server.py", f"""#!/usr/bin/python3 -BS
import os, socket
listener = socket.create_server(("0.0.0.0", 8000))
while listener.accept()[0].close() or not {exits}:
    pass
os.abort()
""", 0o755)
        self.write("work.py", """#!/usr/bin/python3 -B
import socket
import gyre

class Work(gyre.Workload):
    final = [{"f": "read", "key": key} for key in range(4)]

    def generate(self, draw):
        return {"f": "read", "key": 0}

    def invoke(self, node, op):
        socket.create_connection((node, 8000)).close()
        raise gyre.Unavailable("no data")

    def check(self, history):
        [op for op in history if op["final"]].pop()

gyre.main(Work)
""", 0o755)
        shutil.copy(os.path.join(runs.ROOT, "workloads/sdk/workload/gyre.py"), self.path("gyre.py"))
        self.gyre("test", "-w", "./work.py", "--serve", "./server.py", "--node-count", "2", "--time-limit", "1", "--seed", "1",
                  "--recover-within", 0, status=1 if exits else 2)
        return json.loads(self.read("store/latest/run.json"))["result"]

    def test_a_crash_cancels_the_final_phase(self):
        result = self.crashing_service(exits=True)
        self.assertEqual(result["anomaly"], "signal")
        self.assertLess(result["virtual_s"], 3)

    def test_final_operations_share_one_deadline(self):
        """Alone, each of the 8 would be retried for 85 s."""
        self.assertLess(self.crashing_service(exits=False)["virtual_s"], 1 + 10 + 85 + 8 * 2)

    def test_a_place_that_cannot_be_written_is_told_before_the_search(self):
        store = self.convict(*ROWS[0][:4])
        self.write("file", "")
        for command in ("shrink", "bisect"):
            refused = self.gyre(command, store, "--store", "file/store", status=254)
            self.assertEqual((refused.out, refused.err),
                             ("", Message("run-cannot-file-not-directory")))

    def test_a_program_that_has_changed(self):
        """Neither search goes on with another failure than the one that was stored."""
        shutil.copy(runs.built("cpp-broadcast-no-gossip"), self.path("node"))
        self.gyre("test", "-w", "broadcast", "--bin", "./node", "--seed", "1", "--time-limit", "2", "--rate", "20", status=1)
        self.write("node", "#!/bin/sh\necho no disk >&2\nexit 2\n", 0o755)
        for command in ("shrink", "bisect"):
            done = self.gyre(command, "store/latest", status=3)
            Message("run-fails-otherwise-now").assert_in(done.err)
        shutil.copy(runs.built("cpp-broadcast"), self.path("node"))
        Message("run-not-fail-any").assert_in(self.gyre("shrink", "store/latest", status=3).err)

    def test_what_does_not_fail(self):
        self.assertEqual(self.gyre("shrink", status=254).err, Message("run-no-shrink-dir"))
        self.gyre("test", "-w", "echo", "--bin", runs.built("cpp-echo"), "--seed", "1", "--time-limit", "1", status=0)
        for words in ((), ("store/latest",)):
            self.assertEqual(self.gyre("shrink", *words, status=254).err, Message("run-valid-shrink-needs"))
        self.assertEqual(self.gyre("shrink", "x", "--time-budget", "soon", status=254).err,
                         Message("time-budget-soon-not"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
