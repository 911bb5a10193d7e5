#!/usr/bin/env python3
"""The user's own test, as test commands, --client or `gyre run`: its contract, the identity of its failures, and what shrinks."""

import json
import re
import unittest
import xml.etree.ElementTree

import kinds
import runs
from golden import Message
from stack import StackTestCase

ECHO = "-w echo --bin ./node.py --node-count 1 --time-limit 1"
COMPOSE = "--compose compose.yaml --time-limit 1"
IDLE = "  web: {image: busybox}\n"
COMMANDS = "  tests: {image: busybox, volumes: ['./t:/opt/antithesis/test/v1/t']}\n"
SHRINK = "gyre shrink --time-budget 600"


class OwnTests(StackTestCase):
    def setUp(self):
        super().setUp()
        self.write("node.py", kinds.NODE, 0o755)

    def script(self, name, text):
        self.write(name, "#!/bin/sh\n" + text + "\n", 0o755)

    def test_client_has_one_contract_with_and_without_compose(self):
        self.project(IDLE, {"bin/tool": "#!/bin/sh\nprintf '%s and no newline' \"$(cat here.txt)\"\n", "here.txt": "found"})
        self.script("check.sh", 'echo "{\\"level\\": 1}"; sleep 6; tool; echo " $LEVEL $MORE"; printf bye; exit $STATUS')
        for options in (ECHO, COMPOSE):
            line = f"PATH=$PWD/bin:$PATH MORE=more gyre test {options} --seed 1 --client"
            self.sh(f"{line} 'LEVEL=true STATUS=0 ./check.sh'")
            self.assertIn("found and no newline true more\nbye", self.read("store/latest/node-logs/test.log"))
            self.sh(f"{line} 'late=STATUS=3 ./check.sh'", status=1)

    def test_client_that_never_ends_has_no_verdict(self):
        printed = self.sh(f"gyre test {ECHO} --client 'sleep 1000' --seed 1", status=2)
        Message("still-running-after-workload").assert_in(printed)
        self.sh(f"gyre test {ECHO} --client 'sleep 1000' --seed 1 --rpc-timeout 1000")

    def test_client_that_uses_tcp_is_not_cut_off(self):
        self.script("check.sh", "busybox nc n0 80; sleep 30; exit 1")
        self.sh(f"gyre test {ECHO} --client ./check.sh --seed 1", status=1)

    def test_client_that_sends_messages_may_run_forever(self):
        self.script("ask.sh", """echo '{"src":"A","dest":"n0","body":{"type":"echo","msg_id":1}}'; exec cat >&2""")
        self.sh(f"gyre test {ECHO} --client A=./ask.sh --seed 1")
        self.assertIn("echo_ok", self.read("store/latest/node-logs/A.log"))

    def test_client_gets_files_by_their_names(self):
        self.sh("mkdir conf; echo given > conf/app.txt")
        self.sh(f"gyre test {ECHO} --files conf/app.txt --client 'grep -q given app.txt' --seed 1 && [ ! -e app.txt ]")

    @runs.long
    def test_each_assertion_is_a_group(self):
        # The assertion is far from the end of the output.
        check = ('[ $(od -An -N1 -tu1 /dev/urandom) -lt 128 ] && why="seat $$ was sold twice" || why="no response in 10 s"\n'
                 'echo "--- FAIL: TestSeats (0.00s)"; echo "    seats_test.go:12: $why"; seq 2000; echo FAIL; exit 1')
        self.project("  web: {image: busybox, volumes: ['./check.sh:/check.sh']}\n", {"check.sh": "#!/bin/sh\n" + check})
        for options in (f"{ECHO} --client ./check.sh", f"{COMPOSE} --client ./check.sh", f"{COMPOSE} --client web=/check.sh"):
            printed = self.sh(f"gyre sweep {options} --seeds 1-8 --doublecheck-ratio 0", status=1)
            groups = re.findall(r"(?m)^  \S+ \(\S+: (.*)\)[,:] \d seeds?\b", printed)
            self.assertEqual(groups, ["TestSeats: no response in # s", "TestSeats: seat # was sold twice"], printed)

    @runs.slow
    def test_run_explains_the_test_that_it_reports(self):
        self.write("test_two.py", """import threading, time, unittest
class Suite(unittest.TestCase):
    def finishes_within(self, seconds):
        done = []
        threading.Thread(target=lambda: (time.sleep(0.001), done.append(1))).start()
        time.sleep(seconds)
        self.assertTrue(done)
    def test_hasty(self):
        self.finishes_within(0.002)
    def test_patient(self):
        self.finishes_within(0.1)
""")
        line = "gyre run --date 2031-01-01 --json --seed {} -- /usr/bin/python3 -BS -m unittest test_two || true"
        results = (json.loads(self.sh(line.format(seed)).splitlines()[-1]) for seed in range(1, 100))
        patient = next(result for result in results if "test_patient" in (result["site"] or ""))
        self.sh("gyre bisect --time-budget 600")
        self.assertEqual(self.record()["result"]["site"], patient["site"])

    def test_shrink_keeps_the_server_and_its_restart(self):
        start = "[ -e /data/lock ] && exec sleep 9999\ntouch /data/lock /data/index.html; exec httpd -f -h /data\n"
        self.project("  web: {image: busybox, command: sh /start.sh, volumes: ['./start.sh:/start.sh', /data]}\n", {"start.sh": start})
        self.script("check.sh", "sleep 15; busybox wget -qO- http://web/ || ! echo 'web does not work'")
        self.sh("gyre test --compose compose.yaml --client ./check.sh --time-limit 5 --nemesis kill --nemesis-interval 1 --seed 1", status=1)
        self.sh(SHRINK, status=1)
        config = self.record()["config"]
        self.assertEqual((config["nodes"], [fault["f"] for fault in config["faults"]]), (["web", "test"], ["kill", "start"]))
        self.sh("sed -i 1d start.sh; gyre replay")

    @runs.long
    def test_commands_keep_their_random_numbers_and_their_setup(self):
        self.project(COMMANDS, {
            "t/first_prepare.sh": "#!/bin/sh\ntouch /tmp/drawn\n",
            "t/serial_driver_draw.sh": "#!/bin/sh\nprintf '<%s>' $(( $(od -An -N1 -tu1 /dev/urandom) % 8 )) >> /tmp/drawn\n",
            "t/finally_check.sh": "#!/bin/sh\ncase $(cat /tmp/drawn || echo '<3><5><7>') in *'<3>'*'<5>'*'<7>'*) echo in order; exit 1;; esac\n"})
        self.sh("gyre test --compose compose.yaml --time-limit 10 --setup-timeout 0 --seed 1", status=1)
        self.assertGreater(self.record()["result"]["operations"], 30)
        self.sh(SHRINK, status=1)
        commands = [op["value"].split("/")[1] for op in self.history() if op["type"] == "invoke"]
        self.assertEqual(commands, ["first_prepare.sh"] + ["serial_driver_draw.sh"] * 3 + ["finally_check.sh"])

    def test_driver_that_outlasts_the_run_gets_advice(self):
        self.project(COMMANDS, {"t/parallel_driver_soak.sh": "#!/bin/sh\nsleep 300\n"})
        printed = self.sh(f"gyre sweep {COMPOSE} --setup-timeout 0 --seeds 1-2 --stop-after 1", status=2)
        self.assertIn("2 seeds: 2 unknown", printed)
        Message("too-short-driver-raise").assert_in(printed)

    def test_service_can_be_the_test(self):
        self.project(IDLE + "  tests: {image: busybox, command: sleep 3}\n")
        Message("if-service-tests-your").assert_in(self.sh(f"gyre test {COMPOSE} --seed 1"))
        self.sh(f"gyre test {COMPOSE} --client tests --nemesis kill --nemesis-interval 0.1 --seed 1")
        record = self.record()
        self.assertEqual({node for fault in record["config"]["faults"] for node in fault.get("nodes", [])}, {"web"})
        self.assertGreater(record["result"]["virtual_s"], 3)

    def test_output_stays_text_in_reports(self):
        self.script("odd.sh", r"printf '::error::planted\n ##[group]x\n\357\277\276 \357\277\277 is wrong\n'; exit 1")
        for line in (f"test {ECHO} --client ./odd.sh", "run ./odd.sh"):
            command, options = line.split(" ", 1)
            printed = self.sh(f"gyre {command} --seed 1 --ci github --junit junit.xml {options}; gyre explain")
            self.assertEqual(re.findall(r"(?m)^\s*::\w+ ?\w*|##\[", printed), ["::error title"], printed)
            self.assertIn("is wrong", xml.etree.ElementTree.parse(self.path("junit.xml")).find(".//failure").get("message"))
        Message("output-incomplete").assert_in(self.sh("gyre explain > /dev/full", status=254))

    def test_run_passes_on_variables_that_are_not_secrets(self):
        self.script("check.sh", '[ "$CASSANDRA_KEYSPACE $GIT_AUTHOR_NAME" = "shop Ann Lee" ] && [ -n "$API_TOKEN" ]')
        line = "CASSANDRA_KEYSPACE=shop GIT_AUTHOR_NAME='Ann Lee' API_TOKEN=MARK1 gyre run --seeds 1-2"
        Message("if-test-needs-them").assert_in(self.sh(f"{line} ./check.sh", status=1))
        self.sh("API_TOKEN=MARK1 CASSANDRA_KEYSPACE=shop GIT_AUTHOR_NAME='Ann Lee' gyre run --seed 1 --env API_TOKEN ./check.sh")
        self.sh("grep -rla MARK1 store", status=1)
        Message("reproduced-2").assert_in(self.sh("API_TOKEN=MARK1 gyre replay"))

    def test_seed_of_a_sweep_reproduces_by_name(self):
        self.write("gyre.toml", '[ci]\nworkload = "echo"\nbin = "./node.py"\ntime-limit = 1\nseeds = "1-3"\nseed = 9\n'
                                'swarm = true\nvary = ["node-count=1..2"]\n')
        self.sh("gyre sweep ci --db s.db")
        swept = json.loads(self.sh("gyre sweep show s.db s2"))
        self.assertEqual((swept["seed"], swept["varied"]), (2, True))
        self.assertEqual(json.loads(self.sh("gyre test ci --seed s2 --json").splitlines()[-1])["digest"], swept["digest"])
        self.sh("gyre sweep ci --seed s2 --out one.jsonl")
        self.assertEqual(json.loads(self.read("one.jsonl"))["digest"], swept["digest"])
        Message("run-seed").assert_in(self.sh("gyre test ci --seed 2"))
        Message("run-seed").assert_not_in(self.sh("gyre test ci"))


if __name__ == "__main__":
    unittest.main()
