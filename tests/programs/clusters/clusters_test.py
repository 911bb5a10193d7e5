#!/usr/bin/env python3
"""Clusters of this folder, run by `gyre test --compose` as their users would.

usage: clusters_test.py [CLUSTER[.TEST]...]    by default busybox alone, which needs no server on this machine
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import images

sys.path.append(os.path.join(images.HERE, "../../e2e/runs"))
import tshark  # noqa: E402

GYRE = os.path.abspath(os.environ.get("GYRE", "build/gyre"))


class WithImages(unittest.TestCase):
    name = "busybox"
    scratch = ""

    @classmethod
    def setUpClass(cls) -> None:
        cls.scratch = tempfile.mkdtemp(prefix="clusters-test-")
        os.environ["GYRE_IMAGES"] = os.path.join(cls.scratch, "images")
        archive = os.path.join(cls.scratch, "images.tar")
        images.save(archive, *images.CLUSTERS[cls.name]())
        added = subprocess.run([GYRE, "images", "add", archive], capture_output=True, text=True, check=False)
        os.remove(archive)
        if added.returncode != 0:
            raise AssertionError(added.stderr)

    @classmethod
    def tearDownClass(cls) -> None:
        # Their files have owners that only the user's namespace knows.
        names = [image.name for image in images.CLUSTERS[cls.name]()]
        subprocess.run([GYRE, "images", "remove", *names], capture_output=True, check=True)
        shutil.rmtree(cls.scratch)


class ClusterTest(WithImages):
    faults = "kill,partition,power"

    def run_cluster(self, seed: int, *options: str) -> "subprocess.CompletedProcess[str]":
        compose = os.path.join(images.HERE, self.name, "docker-compose.yaml")
        return subprocess.run(
            [GYRE, "test", "--compose", compose, "--seed", str(seed), "--time-limit", "10", *options],
            cwd=self.scratch, capture_output=True, text=True, check=False, timeout=1800)

    def kept(self) -> int:
        """How many confirmed writes the last command of the run has found."""
        with open(os.path.join(self.scratch, "store/latest/history.jsonl"), encoding="utf-8") as file:
            last = json.loads(file.readlines()[-1])
        found = re.search(r"(\d+) are there", last["value"][-1])
        assert found, last
        return int(found[1])

    def test_keeps_what_it_confirmed(self) -> None:
        kept = 0
        for seed in (1, 2):
            run = self.run_cluster(seed, "--nemesis", self.faults, "--doublecheck")
            self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
            self.assertIn("determinism exact", run.stdout)
            kept += self.kept()
        self.assertGreater(kept, 0)


class Busybox(ClusterTest):
    def test_a_store_that_does_not_sync(self) -> None:
        os.environ["SYNC"] = "true"
        self.addCleanup(os.environ.pop, "SYNC")
        run = self.run_cluster(1, "--nemesis", "power")
        self.assertEqual(run.returncode, 1, run.stdout + run.stderr)
        self.assertRegex(run.stdout, r"client/eventually_all_there.sh\b.*: lost: ")


class Etcd(ClusterTest):
    name = "etcd"

    def test_reads_that_ask_no_leader_are_stale(self) -> None:
        os.environ["SERIALIZABLE"] = "true"
        self.addCleanup(os.environ.pop, "SERIALIZABLE")
        runs = (self.run_cluster(seed, "--nemesis", "partition") for seed in range(1, 21))
        run = next(each for each in runs if each.returncode != 0)
        self.assertRegex(" ".join(run.stdout.split()), r": etcd\d confirmed \d+, and etcd\d does not")


class Nats(ClusterTest):
    name = "nats"
    faults = "kill,partition"  # it syncs each two minutes


class Node(ClusterTest):
    name = "node"


class Postgresql(ClusterTest):
    name = "postgresql"


class Rabbitmq(ClusterTest):
    name = "rabbitmq"
    faults = "kill,partition"  # power failures take minutes of processor time


class Redis(ClusterTest):
    name = "redis"


class Static(ClusterTest):
    name = "static"


class Web(WithImages):
    """pytest runs on the host, and reaches the stack through its published ports."""
    name = "web"
    # The same images log these lines when they run natively.
    harmless = re.compile(r'initdb: warning: enabling "trust"|WARNING Memory overcommit|WARNING You have Transparent Huge Pages')

    def run_tests(self, *options: str) -> "subprocess.CompletedProcess[str]":
        project = os.path.join(self.scratch, "project")
        shutil.copytree(os.path.join(images.HERE, self.name), project, dirs_exist_ok=True, ignore=shutil.ignore_patterns("store"))
        subprocess.run(["./make-certificate.sh"], cwd=project, capture_output=True, check=True)
        run = subprocess.run([GYRE, "test", "--compose", "docker-compose.yaml", "--date", "now", "--seed", "1", "--doublecheck", *options],
                             cwd=project, capture_output=True, text=True, check=False, timeout=1800)
        self.assertEqual(run.returncode, 0, run.stdout + run.stderr)
        self.assertIn("determinism exact", run.stdout)
        self.assertIn("6 passed", self.log("test"))
        return run

    def log(self, node: str) -> str:
        with open(os.path.join(self.scratch, f"project/store/latest/node-logs/{node}.log"), encoding="utf-8") as file:
            return file.read()

    def test_two_minutes_without_a_restart_or_an_error(self) -> None:
        run = self.run_tests("--client", "pytest -q tests", "--time-limit", "130")
        self.assertRegex(run.stdout, r"time +12\d\.\d+ s virtual")
        self.assertEqual(self.log("api").count("Booting worker"), 2)
        alarming = re.compile(r'alert|crit|error|fail|fatal|refused|starts again|timeout|traceback|warn|" 5\d\d ', re.IGNORECASE)
        for node in ("api", "db", "migrate", "proxy", "queue", "worker"):
            lines = [line for line in self.log(node).splitlines() if alarming.search(line) and not self.harmless.search(line)]
            self.assertEqual(lines, [], node)

    def test_orders_survive_faults(self) -> None:
        self.run_tests("--client", "TRAFFIC_SECONDS=20 pytest -q tests", "--time-limit", "30", "--nemesis", "kill,partition")

    def test_reports_start_with_the_request_that_the_fault_hit(self) -> None:
        project = os.path.join(self.scratch, "reports")
        shutil.copytree(os.path.join(images.HERE, self.name), project, ignore=shutil.ignore_patterns("store"))
        subprocess.run(["./make-certificate.sh"], cwd=project, capture_output=True, check=True)

        def gyre(bug: str, *words: str) -> str:
            return subprocess.run([GYRE, *words], cwd=project, env={**os.environ, "BUG": bug}, capture_output=True, text=True,
                                  check=False, timeout=1800).stdout

        for bug, node in ("no-reconnect", "db"), ("no-requeue", "queue"), ("stale-cache", "queue"), ("late-key", "queue"):
            with open(os.path.join(project, "faults.jsonl"), "w", encoding="utf-8") as file:
                print(json.dumps({"at": "3s", "f": "kill", "nodes": [node]}), '{"at": "5s", "f": "start", "files": "kept"}', sep="\n", file=file)
            gyre(bug, "test", "--compose", "docker-compose.yaml", "--date", "now", "--seed", "1", "--faults", "faults.jsonl", "--time-limit", "10",
                 "--latency", "1", "--client", "TRAFFIC_SECONDS=8 PATIENCE_SECONDS=25 pytest -q tests -k steady")
            report = json.loads(gyre(bug, "explain", "--json"))
            self.assertRegex(report["output"], r"\.py:\d+: AssertionError", bug)
            first = report["requests"][0]
            self.assertEqual((first["title"], [fault["text"] for fault in first["faults"]]), ("POST /orders", [f"kill: {node}"]), bug)
            expected = {(0, "proxy"), (1, "api"), (2, "db")} - {(2, node)}
            self.assertEqual({(call["depth"], call["to"]) for call in first["calls"]}, expected, bug)
            # The name of a killed container does not resolve, so api sends it no packet.
            self.assertIn(f"api did not call {node}", first["calls"][1]["result"], bug)
            self.assertEqual(first["calls"][1]["fault"], f"kill: {node}", bug)
        calls = [(call["depth"], call["from"], call["to"]) for request in report["requests"] for call in request["calls"]]
        self.assertIn((4, "worker", "db"), calls)

        capture = os.path.join(self.scratch, "web.pcapng")
        gyre(bug, "replay", "--pcap", capture)
        self.assertEqual(tshark.errors(capture), [])
        ours = tshark.requests_of_gyre(gyre(bug, "journal", "--requests", "--json"))
        self.assertEqual(ours, tshark.requests_of_tshark(capture))
        print(f"tshark agrees on {sum(ours.values())} requests")

    def test_workload_program(self) -> None:
        project = os.path.join(self.scratch, "workload")
        shutil.copytree(os.path.join(images.HERE, self.name), project)
        shutil.copy(os.path.join(images.HERE, "../../../workloads/sdk/workload/gyre.py"), project)
        subprocess.run(["./make-certificate.sh"], cwd=project, capture_output=True, check=True)
        sweep = ("sweep -w ./orders.py --compose docker-compose.yaml --nemesis kill,partition --nemesis-interval 2 "
                 "--time-limit 10 --rate 20 --rpc-timeout 120 --stop-after 1 --seeds")
        for bug, seeds, expected in [("", "1-4", "4 valid"), ("no-lock", "1-40", "unexpected-result"),
                                     ("no-requeue", "1-40", "was charged 0 cents")]:
            run = subprocess.run([GYRE, *sweep.split(), seeds], cwd=project, env={**os.environ, "BUG": bug},
                                 capture_output=True, text=True, check=False, timeout=1800)
            self.assertIn(expected, run.stdout, run.stderr)


class Zookeeper(ClusterTest):
    name = "zookeeper"
    faults = "kill,partition"  # it does not sync its first snapshot, and does not start without one


if __name__ == "__main__":
    wanted = [word.capitalize() for word in sys.argv[1:]] or ["Busybox"]
    unittest.main(argv=sys.argv[:1] + wanted, verbosity=2)
