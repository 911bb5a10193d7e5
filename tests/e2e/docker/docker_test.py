#!/usr/bin/env python3
"""`gyre run --docker`. The class Clients needs the packages that tests/e2e/docker/install-clients installs."""

import json
import os
import sys
import unittest

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "runs"))
import runs  # noqa: E402
import tiers  # noqa: E402
from stack import StackTestCase  # noqa: E402

SCENARIO = f"-- /usr/bin/python3 -BS {HERE}/scenarios.py"
CLIENTS = os.path.join(os.environ.get("GYRE_BUILD", ""), "docker-clients")


class DockerTestCase(StackTestCase):
    def add_images(self, *names):
        self.sh(f"python3 -B {HERE}/server_images.py home/images.tar {' '.join(names)} && gyre images add home/images.tar")

    def result(self, line, status):
        return json.loads(self.sh(f"gyre run --docker --json {line}", status).splitlines()[-1])

    def faults(self):
        history = map(json.loads, self.read("store/latest/history.jsonl").splitlines())
        return [op["f"] for op in history if op.get("process") == "nemesis"][::2]


class Engine(DockerTestCase):
    @runs.long
    def test_api(self):
        self.add_images("busybox", "redis:7")
        result = self.result(f"--seed 2 --doublecheck -- /usr/bin/python3 -BS {HERE}/api_cases.py", 0)
        self.assertEqual((result["grade"], result["doublecheck"]), ("exact", "equal"))
        self.assertIn("The endpoint GET /events is not supported.", result["docker"]["notes"])

    def test_refusal_is_not_the_programs_fault(self):
        self.add_images("busybox")
        missing = self.result(f"{SCENARIO} missing_image", 2)
        self.assertIn("gyre images pull mysql:8", missing["text"])
        self.assertIn("at most 250 containers", self.result(f"--seed 1 {SCENARIO} many", 2)["text"])

    def test_ignored_options_are_reported(self):
        self.add_images("busybox")
        notes = " ".join(self.result(f"--seed 1 {SCENARIO} ignored_option", 0)["docker"]["notes"])
        self.assertRegex(notes, "Colour.*cap_add")

    def test_crash_of_a_container_is_reported(self):
        self.add_images("busybox")
        notes = self.result(f"--seed 1 --late 0 {SCENARIO} exits", 0)["docker"]["notes"]
        self.assertEqual(notes, ["The container crasher exited with 3 without being stopped."])

    def test_a_write_that_the_test_cannot_see_leaves_the_verdict_open(self):
        self.add_images("busybox")
        for subdirectory in ("''", "/missing"):
            result = self.result(f"--seed 1 {SCENARIO} bind_mount 'touch /out/result' {subdirectory}", 2)
            self.assertRegex(result["docker"]["notes"][0], "wrote /out/result .* is a copy")
        self.assertEqual(self.result(f"--seed 1 {SCENARIO} bind_mount 'ls /out' ''", 1)["docker"]["notes"], [])

    def test_teardown_is_not_a_fault(self):
        self.add_images("busybox")
        for connection, faults in ("old", 0), ("new", 1):
            self.result(f"--seed 1 --late 0 {SCENARIO} stop_and_remove {connection}", 1)
            self.assertEqual(self.sh("gyre explain").count("fault begins"), faults)

    def test_slow_start_is_shortened_and_named(self):
        self.add_images("busybox")
        self.result(f"--seeds 1-8 --late 0 {SCENARIO} short_sleep", 0)
        printed = " ".join(self.sh(f"gyre run --docker --jobs 1 --time-budget 600 {SCENARIO} short_sleep", 1).split())
        self.assertRegex(printed, r"fails when the container busybox starts slowly, with a delay of 5[01]0 ms before "
                                  r"(it runs (sh|nc)|nc listens)\. Otherwise it passes")
        needed = json.loads(self.read("store/latest/pauses.json"))["disturbances"]
        self.assertEqual([each["kind"] for each in needed], ["slow-start"])

    def test_client_that_does_not_sleep(self):
        self.add_images("busybox")
        self.result(f"--seed 1 --late 0 {SCENARIO} hasty_client", 0)

    def test_home_directory_of_the_account(self):
        """Java takes it from /etc/passwd, where the command is root."""
        home = "/root" if os.getuid() == 0 else self.env["HOME"]
        self.write("home.py", f"import pwd\nassert pwd.getpwuid(0).pw_dir != {home!r}\n")
        self.result("--seed 1 -- /usr/bin/python3 -BS home.py", 1)
        self.sh("gyre pack store/latest home.pack")
        self.assertIn("Reproduced", self.sh("gyre replay home.pack", 1))

    def test_no_devices_of_the_machine(self):
        """Testcontainers for Go reads this file when it starts."""
        command = "-- sh -c 'test -z \"$(cat /proc/bus/pci/devices)\"'"
        self.assertEqual(self.result(f"--seed 1 {command}", 0)["grade"], "exact")

    def test_a_missing_feature_of_the_machine_is_not_a_failure(self):
        self.add_images("busybox")
        one_id = "unshare --map-root-user --mount"
        for script, advice in ("true", "uidmap"), ("mount -t tmpfs none /dev/net", "modprobe tun"):
            printed = self.sh(f"{one_id} sh -c '{script}; gyre run --docker --seed 1 {SCENARIO} other_owner'", 254)
            self.assertIn(advice, " ".join(printed.split()))

    def test_hints(self):
        connect = """-- /usr/bin/python3 -BS -c 'import socket; socket.socket(socket.AF_UNIX).connect("/run/docker.sock")'"""
        self.assertRegex(self.sh(f"gyre run --seed 1 {connect}", 1), r"add\s+--docker")
        self.assertIn("DOCKER_HOST", self.sh(f"gyre run --docker --seed 1 {connect}", 1))
        self.assertIn("created no container", self.sh("gyre run --docker --seed 1 -- true"))
        self.assertIn("localhost:2375 []", self.sh("DOCKER_HOST=ssh://real DOCKER_CONTEXT=real gyre run --docker --seed 1 "
                                                   "-- sh -c 'echo $DOCKER_HOST [$DOCKER_CONTEXT]'"))
        for options in ("--nemesis kill", "--docker --allow-network", "--docker --nemesis upgrade"):
            self.assertEqual(len(self.sh(f"gyre run {options} -- true", 254).splitlines()), 1)

    def test_pull(self):
        os.mkdir(self.path("bin"))
        self.sh(f"python3 -B {HERE}/server_images.py remote.tar tiny:1")
        self.env["PATH"] = self.path("bin")
        for program in (runs.GYRE, "/bin/bash", "/bin/cp", "/usr/bin/newuidmap", "/usr/bin/newgidmap"):
            os.symlink(program, self.path("bin/" + os.path.basename(program)))
        self.assertIn("skopeo", self.sh("gyre images pull tiny:1", 254))
        self.write("bin/skopeo", '#!/bin/sh\n[ "$2" = docker://docker.io/library/tiny:1 ] || { echo unknown >&2; exit 1; }\n'
                   'to=${3#*:}; cp remote.tar "${to%%:*}"\n', 0o755)
        self.assertIn("unknown", self.sh("gyre images pull other", 254))
        self.sh("gyre images pull tiny:1")
        self.assertIn("tiny:1", self.sh("gyre images"))
        self.assertEqual(sorted(os.listdir(self.path("home"))), ["images"])


class Faults(DockerTestCase):
    def setUp(self):
        super().setUp()
        self.add_images("redis:7")

    def test_acts_of_the_test_are_faults(self):
        self.result(f"--seed 1 --late 0 {SCENARIO} restart", 1)
        self.assertEqual(self.faults(), ["pause", "resume", "stop", "restart", "stop", "restart"])
        # The last stop is only cleanup.
        self.assertEqual(self.sh("gyre explain").count("fault begins"), 2)
        self.assertRegex(self.sh("gyre replay", 1), r"faults +pause x1, restart x1\n")

    def test_fault_command_knows_aliases(self):
        self.result(f"--seed 1 {SCENARIO} fault_by_alias", 0)
        self.assertEqual(self.faults(), ["kill", "start"])

    @runs.long
    def test_nemesis(self):
        self.assertEqual(self.result(f"--seed 1 {SCENARIO} counter", 0)["docker"]["faults"], 0)
        self.result(f"--nemesis kill --time-budget 600 --jobs 1 {SCENARIO} counter", 1)
        needed = json.loads(self.read("store/latest/pauses.json"))["disturbances"]
        self.assertEqual([(each["fault"], each["node"], each["request"]) for each in needed], [("kill", "redis", "INCR visits")])

    def test_a_container_that_outlives_its_stop_signal_gets_faults(self):
        self.assertGreater(self.result(f"--nemesis kill --seed 1 --late 0 {SCENARIO} deadline", 0)["docker"]["faults"], 0)

    @runs.long
    def test_each_kind_of_fault(self):
        for nemesis in ("clock", "disk", "lag", "partition", "pause", "power", "reset", "restart", "slow"):
            with self.subTest(nemesis):
                result = self.result(f"--nemesis {nemesis} --seed 1 --late 0 {SCENARIO} pings", 0)
                self.assertGreater(result["docker"]["faults"], 0)
                self.assertEqual(result["grade"], "exact")


class PostgresWaits(DockerTestCase):
    COMMAND = f"-- /usr/bin/python3 -BS {HERE}/postgres_waits.py"

    def setUp(self):
        super().setUp()
        self.add_images("postgres:15")

    def first_failure(self, wait):
        """A search would also look for the cause, which takes many more runs."""
        script = f"for seed in $(seq 30); do gyre run --docker --json --seed $seed {self.COMMAND} {wait} >out || break; done"
        return json.loads(self.sh(script + "; tail -1 out"))["text"]

    def test_flawed_waits_fail(self):
        refused, starting = "ConnectionRefusedError", "the database system is starting up"
        errors = {"open_port": starting, "nothing": refused, "sleep": refused, "first_log_line": refused, "unix_socket": refused}
        for wait, error in list(errors.items())[:None if tiers.is_selected("docker") else 2]:
            with self.subTest(wait):
                self.assertIn(error, " ".join(self.first_failure(wait).split()))

    @tiers.part("docker")
    def test_only_a_slow_start_exposes_these_waits(self):
        for wait in ("sleep", "open_port"):
            self.result(f"--seed 1 --late 0 {self.COMMAND} {wait}", 0)

    def test_correct_wait_passes(self):
        seeds = 50 if tiers.is_selected("docker") else 3
        printed = self.sh(f"gyre run --docker --jobs 1 --time-budget 700 --seeds 1-{seeds} {self.COMMAND} correct")
        self.assertIn(f"{seeds} seeds passed", printed)


class Clients(DockerTestCase):
    def setUp(self):
        super().setUp()
        self.add_images("busybox", "redis:7", "postgres:15")
        self.env["PATH"] = f"{CLIENTS}/bin:{self.env['PATH']}"
        self.env["NODE_PATH"] = f"{CLIENTS}/node_modules"

    def needs(self, path, name):
        if not os.path.exists(f"{CLIENTS}/{path}"):
            self.skipTest(f"Debian lacks {name}, and micromamba did not install it")

    def passes(self, command):
        for seed in (1, 2) if tiers.is_selected("docker") else (1,):
            self.assertEqual(self.result(f"--seed {seed} --doublecheck -- {command}", 0)["grade"], "exact")

    def test_node(self):
        self.needs("node_modules/testcontainers", "a Node.js that Testcontainers supports")
        self.passes(f"node {HERE}/clients/node_client.cjs")

    @tiers.part("docker")
    def test_python(self):
        self.needs("bin/pytest", "Testcontainers for Python")
        self.passes(f"pytest -q -p no:cacheprovider {HERE}/clients/python_client.py")

    def test_docker_command(self):
        self.passes(f"{HERE}/clients/docker-command")


if __name__ == "__main__":
    unittest.main()
