#!/usr/bin/env python3
"""The recovery check, and the faults that reveal a system that never recovers or that stops badly."""

import json
import os
import re
import unittest

import runs
from golden import Message
from stack import StackTestCase

FRAGILE = os.path.join(runs.HERE, "fragile_node.py")
RESTART = [{"at": "1s", "f": "kill", "nodes": ["n0"]}, {"at": "1.5s", "f": "start", "files": "kept"}]
STOP = [{"at": "1s", "f": "stop", "nodes": ["n0"]}, {"at": "1.5s", "f": "restart"}]

# The application opens one connection to the database at its start. With RECONNECT, it opens another after a failure.
APP = """#!/bin/sh
sleep 1
while :; do
    touch /tmp/connected
    nc db 5000 -e sh -c 'cat >/dev/null'
    rm /tmp/connected
    [ "$RECONNECT" ] || exec sleep infinity
    sleep 1
done
"""
STACK = """\
  db: {image: busybox, command: nc -ll -p 5000 -e sleep 99999}
  app:
    image: busybox
    depends_on: [db]
    ports: ["8080:80"]
    command: sh -c 'httpd -h /tmp; exec /app'
    volumes: ["./app:/app"]
    environment: [RECONNECT]
"""
HEALTH = "    healthcheck: {test: [CMD, test, -e, /tmp/connected], interval: 2s}\n"


def lines(faults):
    return "".join(json.dumps(fault) + "\n" for fault in faults)


class Nodes(runs.RunsTestCase):
    def run_with(self, flaw, faults, *options, nodes=1, status):
        self.write("faults", lines(faults))
        return self.gyre("test", "-w", "unique-ids", "--rpc-timeout", 0.2, "--bin", FRAGILE, "--node-count", nodes, "--rate", 20, "--time-limit", 3,
                         "--seed", 1, "--faults", "faults", "--json", *options, "--", flaw, status=status)

    def log(self, node="n0"):
        return self.read(f"store/latest/node-logs/{node}.log")

    @runs.long
    def test_a_system_that_never_recovers_is_invalid(self):
        done = self.run_with("never-recovers", RESTART, "--doublecheck", status=1)
        self.assertEqual(done.json()["anomaly"], "no-recovery")
        Message("never-recovers").assert_in(done.out)
        Message("never-recovers-story").assert_in(self.gyre("explain", status=0).out)
        self.assertEqual({op.get("recovery") for op in self.history(with_recovery=True) if op["time"] > 10e9}, {True})
        self.gyre("replay", "--strict", status=1)
        self.gyre("shrink", status=1)
        self.run_with("never-recovers", RESTART, "--recover-within", 0, status=0)

    def test_a_slow_recovery_is_valid_within_the_limit(self):
        self.run_with("recovers-slowly", RESTART, status=0)
        self.run_with("recovers-slowly", RESTART, "--recover-within", 60, status=1)

    def test_timeouts_prove_an_outage_only_if_a_patient_client_gets_nothing(self):
        slow = self.run_with("slows-down", RESTART, status=2)
        Message("stays-slow").assert_in(slow.out)
        self.assertEqual(self.run_with("falls-silent", RESTART, status=1).json()["anomaly"], "no-recovery")

    def test_one_node_that_never_recovers_is_named(self):
        Message("node-never-recovers").assert_in(self.run_with("never-recovers", RESTART, nodes=3, status=1).out)

    def test_a_former_leader_may_reject_requests(self):
        failover = [{**RESTART[0], "nodes": ["n0", "n1"]}, RESTART[1]]
        self.run_with("only-first-serves", failover, nodes=2, status=0)

    def test_after_a_destructive_fault_it_is_a_warning(self):
        damage = {"at": "0.9s", "f": "start-disk-fault", "kind": "flipped-bit", "nodes": ["n0"]}
        Message("recovery-excused").assert_in(self.run_with("never-recovers", [damage, *RESTART], status=0).out)

    def test_only_a_graceful_restart_runs_the_shutdown_code(self):
        self.run_with("cleans-up", RESTART, status=0)
        self.run_with("", STOP, "--doublecheck", status=0)
        self.assertEqual(self.run_with("cleans-up", STOP, status=1).json()["anomaly"], "duplicated")

    def test_a_node_that_ignores_sigterm_is_killed_after_the_grace_period(self):
        self.run_with("ignores-sigterm", STOP, "--time-limit", 13, status=0)
        self.assertEqual(self.log(), "got SIGTERM\n")
        self.assertRegex(self.gyre("journal").out, r"\n *11\.0\d+s .*n0.*killed(.*\n)+? *11\.0\d+s .*start")

    def test_a_reset_reaches_both_ends_of_a_connection(self):
        reset = [{"at": "1s", "f": "start-resets", "nodes": ["n0"]}]
        self.run_with("reconnects", reset, "--doublecheck", nodes=2, status=0)
        for node in ("n0", "n1"):
            self.assertIn("server: ConnectionResetError", self.log(node))
            self.assertIn("client: ConnectionResetError", self.log(node))
        self.assertEqual(self.run_with("never-reconnects", reset, nodes=2, status=1).json()["anomaly"], "no-recovery")

    def test_a_chosen_file_is_truncated_or_reported_missing(self):
        def truncate(file):
            return [RESTART[0], {"at": "1.2s", "f": "start-disk-fault", "kind": "truncated", "nodes": ["n0"], "file": file,
                                 "bytes": 2}, RESTART[1]]

        done = self.run_with("", truncate("next"), status=1)
        self.assertEqual(done.json()["anomaly"], "duplicated")
        Message("file-truncated").assert_in(done.out)
        self.assertIn("next", self.run_with("", truncate("n?x*"), status=1).out)
        self.write("outside", "untouched")
        for missing in ("nothing", self.path("outside"), self.path("out*"), "../" * 8 + self.path("outside")):
            Message("no-file-to-damage").assert_in(self.run_with("", truncate(missing), status=0).out)
        self.assertEqual(self.read("outside"), "untouched")

    def test_fail_fast_ends_only_a_failed_run_early(self):
        self.assertLess(self.run_with("cleans-up", [{**STOP[0], "at": "0.3s"}, {**STOP[1], "at": "0.5s"}], "--time-limit", 60, "--fail-fast",
                                      status=1).json()["virtual_s"], 10)
        self.gyre("replay", "--strict", status=1)
        self.assertEqual(self.run_with("", STOP, "--fail-fast", status=0).digest(), self.run_with("", STOP, status=0).digest())

    def test_a_kind_of_fault_without_an_effect_is_reported(self):
        done = self.run_with("", [*RESTART, {"at": "2s", "f": "start-resets", "nodes": ["n0"]}], status=0)
        self.assertIn("kill x1, reset x1 (no effect)", done.out)

    def test_the_wait_for_convergence_is_an_option(self):
        words = ["test", "-w", "g-set", "--bin", runs.built("cpp-g-set"), "--node-count", 2, "--time-limit", 1, "--seed", 1]
        self.gyre(*words, "--converge-within", 40, status=0)
        self.assertEqual(self.history()[-1]["time"] // 10**9, 40)


class Stacks(StackTestCase):
    TEST = "gyre test --compose compose.yaml --seed 1 --time-limit 5 --faults faults --recover-within 40"
    KILL = lines([{**RESTART[0], "nodes": ["db"]}, RESTART[1]])

    def test_a_health_check_must_pass_again(self):
        self.project(STACK + HEALTH, {"app": APP, "faults": self.KILL})
        Message("never-healthy-again").assert_in(self.sh(self.TEST, status=1))
        self.sh(f"RECONNECT=1 {self.TEST} --doublecheck")

    def test_an_exit_under_a_restart_policy_is_judged_by_its_recovery(self):
        late = lines([{"at": "15s", "f": "kill", "nodes": ["db"], "for": "1s"}])
        waits = "#!/bin/sh\n[ -e /tmp/stale ] && exit 1\nsleep 1; nc db 5000 -e sh -c 'cat >/dev/null'\n"
        self.project(STACK + "    restart: always\n", {"faults": late})
        for program, anomaly in ((waits + "exit 1", None), (waits + "touch /tmp/stale; exit 1", "no-recovery"), (waits + "kill -SEGV $$", "assertion"),
                                 (waits + "echo AssertionError; exit 1", "assertion"), ("#!/bin/sh\nsleep 12; exit 1", "assertion")):
            with self.subTest(program):
                self.write("app", program, 0o755)
                printed = self.sh(f"{self.TEST} --time-limit 20 --json", status=1 if anomaly else 0)
                self.assertEqual(json.loads(printed.splitlines()[-1])["anomaly"], anomaly)
                if anomaly is None:
                    self.assertIn("Its restart policy restarts it", " ".join(printed.split()))

    def test_a_service_without_a_health_check_is_ready_after_a_restart(self):
        """The requests that start a container can arrive in any order."""
        self.project("  db: {image: busybox}\n", {"faults": self.KILL})
        self.sh("gyre sweep --compose compose.yaml --faults faults --time-limit 400 --fixed --seeds 1-10")

    def test_an_ordinary_test_must_pass_before_and_after_the_faults(self):
        self.project(STACK + "    healthcheck: {test: [CMD, sleep, '2']}\n", {"app": APP, "faults": self.KILL})
        for client in ("busybox wget -q -O /dev/null http://localhost:8080/connected", "app=ls /tmp/connected"):
            with self.subTest(client):
                line = f"{self.TEST} --repeat-client --client '{client}'"
                self.sh(f"RECONNECT=1 {line} --doublecheck")
                self.assertIn("fail", [op["type"] for op in self.history()], "the fault must hit a run of the test")
                Message("test-never-passes").assert_in(self.sh(line, status=1))

    def test_a_test_that_cannot_be_repeated_fails_before_the_faults(self):
        self.project(STACK, {"app": APP, "faults": self.KILL})
        self.assertIn("command-failed", self.sh(f"{self.TEST} --repeat-client --client 'mkdir once'", status=1))
        self.assertNotIn("kill", [op["f"] for op in self.history()])

    def test_a_served_node_must_pass_the_test_again(self):
        self.write("faults", self.KILL)
        self.write("server", "#!/bin/sh\nmkdir lock || [ $1 = fixed ] || exec sleep 9999\nexec busybox httpd -f -h /etc\n", 0o755)
        line = self.TEST.replace("--compose compose.yaml", "--nodes db") + " --repeat-client --client 'busybox wget -qO- http://db/hostname'"
        self.sh(f"{line} --serve './server fixed'")
        self.assertIn("no-recovery", self.sh(f"{line} --serve './server buggy'", status=1))

    def test_a_test_that_hangs_is_killed(self):
        self.project(STACK, {"app": APP, "faults": self.KILL, "test": "#!/bin/sh\necho >> runs\n[ $(wc -l < runs) != 4 ] || sleep 999\n"})
        self.sh(f"{self.TEST} --repeat-client --client ./test")
        self.assertEqual([op["error"] for op in self.history() if op["type"] == "fail"], ["no result within 30 s"])

    def test_a_service_gets_its_stop_signal_and_grace_period(self):
        script = "#!/bin/sh\ntrap 'echo got INT; [ -e /stubborn ] || exit 7' INT\necho started\nwhile :; do sleep 0.1; done\n"
        service = "  %s: {image: busybox, restart: always, command: /run.sh, stop_signal: SIGINT, stop_grace_period: 2s, volumes: [%s]}\n"
        self.project(service % ("a", "./run.sh:/run.sh") + service % ("b", "./run.sh:/run.sh, ./run.sh:/stubborn"),
                     {"run.sh": script, "faults": lines([{**STOP[0], "nodes": ["a", "b"]}, STOP[1]])})
        self.sh(self.TEST)
        for name in "ab":
            self.assertEqual(self.read(f"store/latest/node-logs/{name}.log"), "started\ngot INT\nstarted\n")
        deaths = re.findall(r"([\d.]+)s .*(stopped gracefully|killed by the nemesis)", self.sh("gyre journal"))
        self.assertEqual([how for _, how in deaths], ["stopped gracefully", "killed by the nemesis"])
        self.assertAlmostEqual(float(deaths[1][0]) - float(deaths[0][0]), 2, delta=0.2)

    def test_a_restart_policy_has_a_limit(self):
        script = "#!/bin/sh\ntrap 'echo got HUP; exit 3' HUP\nkill -HUP 1\n"
        self.project("  a: {image: busybox, restart: 'on-failure:2', command: /run.sh, volumes: [./run.sh:/run.sh]}\n",
                     {"run.sh": script, "faults": ""})
        self.sh(self.TEST, status=1)
        self.assertEqual(self.read("store/latest/node-logs/a.log").count("got HUP"), 3)

    def test_episodes_spare_the_entry_point(self):
        self.project(STACK, {"app": APP})
        self.sh("RECONNECT=1 gyre test --compose compose.yaml --seed 1 --time-limit 20 --nemesis kill")
        self.assertEqual({tuple(fault["nodes"]) for fault in self.record()["config"]["faults"] if "nodes" in fault}, {("db",)})


if __name__ == "__main__":
    unittest.main()
