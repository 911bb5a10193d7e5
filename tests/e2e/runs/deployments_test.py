#!/usr/bin/env python3
"""New addresses, rolling upgrades, and the faults that a test injects itself."""

import json
import os
import re
import shutil
import unittest

import kinds
import runs
from golden import Message
from recovery_test import FRAGILE, lines
from stack import StackTestCase

SITE = "  db: {image: busybox, command: httpd -f -h /etc, ports: ['8080:80']}\n"
TEST = "gyre test --compose compose.yaml --seed 1"


class Nodes(runs.RunsTestCase):
    def run_with(self, *options, flaw="", program=FRAGILE, status):
        return self.gyre("test", "-w", "unique-ids", "--rpc-timeout", 0.2, "--bin", program, "--node-count", 2, "--rate", 20,
                         "--time-limit", 6, "--recover-within", 30, "--seed", 1, "--json", *options, "--", flaw, status=status)

    @runs.long
    def test_only_a_replacement_reveals_a_cached_address(self):
        self.write("restart", lines([{"at": "1s", "f": "stop", "nodes": ["n0"]}, {"at": "2s", "f": "restart"}]))
        self.write("replace", lines([{"at": "1s", "f": "remove", "nodes": ["n0"]}, {"at": "2s", "f": "recreate"}]))
        self.run_with("--faults", "restart", flaw="reconnects-by-address", status=0)
        self.run_with("--faults", "replace", "--doublecheck", flaw="reconnects", status=0)
        self.assertIn("gaierror", self.read("store/latest/node-logs/n1.log"))
        self.assertEqual(self.run_with("--faults", "replace", flaw="reconnects-by-address", status=1).json()["anomaly"], "no-recovery")

    @runs.long
    def test_only_an_upgrade_reveals_an_incompatible_file(self):
        for version in ("old", "new"):
            os.makedirs(self.path(f"project/{version}"))
            shutil.copy(FRAGILE, self.path(f"project/{version}/node"))
        upgrade = ("--nemesis", "upgrade", "--upgrade-from", "project/old/node")
        self.run_with(*upgrade, "--doublecheck", program="project/new/node", status=0)
        upgraded = [name for op in self.history() if op["f"] == "start-upgrade" and op["value"] != "one" for name in op["value"]]
        self.assertEqual(sorted(upgraded), ["n0", "n1"])
        self.write("project/new/node", re.sub(r'\("next"', '("counter"', self.read("project/old/node")), 0o755)
        self.run_with("--nemesis", "restart", "--nemesis-schedule", "episodes", program="project/new/node", status=0)
        self.assertEqual(self.run_with(*upgrade, program="project/new/node", status=1).json()["anomaly"], "duplicated")
        self.gyre("shrink", status=1)
        self.gyre("save", "store/latest", "project/seed.json", status=0)
        os.rename(self.path("project"), self.path("moved"))
        self.assertIn("duplicated", self.gyre("replay", "moved/seed.json").out)

    def test_key_order_and_comments_of_a_fault_are_not_in_the_digest(self):
        fault = {"at": "1s", "f": "start-lag", "nodes": ["n0"], "way": "into", "by": "10ms"}
        digests = set()
        for written in fault, dict(sorted(fault.items())), {**fault, "comment": "遅延"}:
            self.write("faults", json.dumps(written, ensure_ascii=False))
            digests.add(self.run_with("--faults", "faults", status=0).json()["digest"])
        self.assertEqual(len(digests), 1)

    def test_an_upgrade_needs_two_versions(self):
        self.assertEqual(self.run_with("--nemesis", "upgrade", status=254).err, Message("upgrade-without-version"))
        self.assertEqual(self.run_with("--upgrade-from", "/bin/cat", status=254).err, Message("version-without-upgrade"))
        self.assertEqual(self.run_with("--nemesis", "upgrade", "--upgrade-from", FRAGILE, status=254).err, Message("upgrade-to-same"))


class Stacks(StackTestCase):
    def log(self, node):
        return self.read(f"store/latest/node-logs/{node}.log").splitlines()

    def test_a_dead_container_has_no_dns_record(self):
        watch = "#!/bin/sh\nfor i in 1 2 3; do sleep 2; nslookup -type=a db | grep -o '10.0.0.*' || echo none; done\n"
        self.project(SITE + "  app: {image: busybox, command: /watch, volumes: ['./watch:/watch']}\n", {"watch": watch})
        for begin, end, moves in (("kill", {"f": "start", "files": "kept"}, False), ("remove", {"f": "recreate"}, True)):
            self.write("faults", lines([{"at": "3s", "f": begin, "nodes": ["db"]}, {"at": "5s", **end}]))
            self.sh(f"{TEST} --faults faults --time-limit 8 --doublecheck")
            before, down, after = self.log("app")
            self.assertEqual((down, after), ("none", "10.0.0.3" if moves else before))

    def test_an_upgrade_keeps_volumes_and_runs_jobs_first(self):
        self.project("  app: {image: app, volumes: [/data], depends_on: {migrate: {condition: service_completed_successfully}}}\n"
                     "  migrate: {image: app, command: /start job}\n" + SITE)
        for version in ("old", "new"):
            self.image(f"{version}.tar", "app", f'[ "$1" ] && exec echo {version}; echo {version} | tee -a /data/log >> /log; '
                                                "echo $(cat /data/log) / $(cat /log); exec sleep infinity")
        self.sh(f"{TEST} --images new.tar --upgrade-from old.tar --nemesis upgrade --doublecheck")
        self.assertEqual(self.log("app"), ["old / old", "old new / new"])
        self.assertEqual(self.log("migrate"), ["old", "new"])
        self.assertEqual([fault["nodes"] for fault in self.record()["config"]["faults"] if "nodes" in fault], [["migrate"], ["app"]])
        self.sh("gyre save store/latest seed.json && gyre replay --strict && gyre replay seed.json")

    def test_an_upgrade_to_a_renamed_volume_starts_empty_and_stores_no_secret(self):
        service = ("  app: {image: busybox, command: sh -c 'echo x >> /data/log; wc -l < /data/log; exec sleep infinity', "
                   "environment: ['API_TOKEN=${API_TOKEN}'], volumes: ['NAME:/data']}\nvolumes: {NAME: {}}\n")
        self.project(service.replace("NAME", "new"), {"old.yaml": "services:\n" + service.replace("NAME", "old")})
        self.env["API_TOKEN"] = "marked-secret"
        self.sh(f"{TEST} --upgrade-from old.yaml --nemesis upgrade && gyre save store/latest seed.json && gyre replay --strict")
        self.assertEqual(self.log("app"), ["1", "1"])
        self.sh("grep -r marked-secret store seed.json", status=1)

    @runs.long
    def test_a_test_injects_and_heals_faults(self):
        script = """#!/bin/sh
set -e
get() { sleep 1; busybox timeout 2 busybox wget -q -O /dev/null http://db/hostname 2>/dev/null && echo up || echo down; }
for fault in "kill db" "stop db" "replace db" "pause db" "partition db" "lag 5s db" '{"f": "kill", "nodes": ["db"]}'; do
    $GYRE_FAULT "$fault"
    during=$(get)
    $GYRE_FAULT heal
    [ "$during $(get)" = "down up" ] || { echo "no effect: $fault"; exit 1; }
done
"""
        self.project(SITE + "  app: {image: busybox, volumes: ['./test:/test']}\n", {"test": script})
        served = "gyre test --seed 1 --nodes db --serve 'busybox httpd -f -h /etc'"
        for line in (f"{TEST} --client ./test", f"{TEST} --client app=/test", f"{served} --client ./test"):
            with self.subTest(line):
                self.assertIn("determinism exact", self.sh(f"{line} --doublecheck"))
                self.assertEqual(self.record()["config"]["faults"], [])
                self.sh("gyre replay --strict")

    def test_a_report_shows_the_fault_of_a_test(self):
        self.project(SITE, {"test": "#!/bin/sh\n$GYRE_FAULT partition test db\nbusybox timeout 2 busybox wget -q http://db/hostname\n"})
        self.assertIn("partition x1", self.sh(f"{TEST} --client ./test", status=1))
        self.assertRegex(self.sh("gyre explain"), "(?i)partition")

    def test_bad_requests_are_rejected(self):
        requests = ["", "kill", "kill bd", "kill test", "lag 5 db", "upgrade db", '{"f": "power-off", "nodes": ["db"]}',
                    '{"at": "1s", "f": "resume"}']
        self.project(SITE, {"test": "#!/bin/sh\n" + "".join(f"$GYRE_FAULT '{each}'; [ $? = 254 ] || exit 1\n" for each in requests)})
        self.sh(f"{TEST} --client ./test")
        self.assertEqual(self.read("store/latest/node-logs/test.log"), Message("bad-fault-requests"))

    def test_only_limited_bandwidth_reveals_a_timeout_that_ignores_the_size(self):
        script = '#!/bin/sh\n$GYRE_FAULT "$(cat fault)" && busybox timeout 5 busybox wget -q -O /dev/null http://db/busybox\n'
        self.project(SITE.replace("/etc", "/bin"), {"test": script})
        for limit, status in (({"by": "500ms"}, 0), ({"bytes-per-second": 100_000}, 1)):
            self.write("fault", lines([{"f": "start-lag", "nodes": ["db"], "way": "out-of", **limit}]))
            self.sh(f"{TEST} --client ./test", status=status)


class Workloads(StackTestCase):
    """The operations come from an adapter or a workload program. The buggy image resets its counter when it starts."""

    ADAPTER = "-w unique-ids --adapter ./adapter.py"
    PROGRAM = "-w ./workload.py"

    def setUp(self):
        super().setUp()
        self.project("  ids: {image: ids, volumes: [/data]}\n", {"adapter.py": kinds.CONTAINER_ADAPTER, **kinds.OWN_WORKLOAD})
        # The counter must not depend on process ids, which repeat after a restart.
        buggy = re.sub(r"printf .*", "(echo '#!/bin/sh'; echo 'echo; echo >> /data/count; echo id-$(wc -l < /data/count)') > /srv/cgi-bin/next", kinds.START)
        correct = re.sub(r".*# the bug\n", "", buggy)
        for name, start in ("buggy", buggy), ("old", correct), ("new", correct + "# version 2"):
            self.image(f"{name}.tar", "ids", start)

    def check(self, options):
        line = f"{TEST} --concurrency 1 --rate 5 --latency 1 --time-limit 6 {options}"
        self.assertIn("determinism exact", self.sh(f"{line} --images new.tar --doublecheck"))
        self.assertRegex(self.sh(f"{line} --images buggy.tar", status=1), r"id-\d+\S* was \w+ twice")
        self.sh("gyre replay --strict", status=1)

    @runs.long
    def test_replace(self):
        for client in self.ADAPTER, self.PROGRAM:
            with self.subTest(client):
                self.check(f"{client} --nemesis replace")

    @runs.long
    def test_upgrade(self):
        for client in self.ADAPTER, self.PROGRAM:
            with self.subTest(client):
                self.check(f"{client} --nemesis upgrade --upgrade-from old.tar")

    @runs.long
    def test_requested_fault(self):
        request = "$GYRE_FAULT replace ids && $GYRE_FAULT heal"
        self.write("inject", f"#!/bin/sh\nsleep 2 && {request}\n", 0o755)
        self.check(f"{self.ADAPTER} --client ./inject")
        inject = f"    if words[-1] == b'id-3':\n        import os\n        assert os.system({request!r}) == 0\n"
        self.write("workload.py", kinds.WORKLOAD.replace("    return words", inject + "    return words"), 0o755)
        self.check(self.PROGRAM)


if __name__ == "__main__":
    unittest.main()
