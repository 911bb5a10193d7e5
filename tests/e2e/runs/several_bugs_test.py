#!/usr/bin/env python3
"""Sweeps and replays of a program with several bugs, and edits that only look like a fix."""

import json
import shutil
import signal
import subprocess
import unittest

import runs
from stack import StackTestCase

NODE = """#!/usr/bin/python3 -BS
import json, sys
%s
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    send = lambda dest, **body: print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
    reply = handle(body["type"])
    if reply is not None:
        send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)
"""
SHOP = NODE % """WRONG = {"total": 7, "postage": 7}
handle = lambda f: {} if f == "init" else {"price": body["n"] + (body["n"] == WRONG[f])}"""
PRICES = """#!/usr/bin/python3 -BS
import gyre
def require(op, f, message):
    assert op["f"] != f or op["outcome"] != "ok" or op["result"]["price"] == op["n"], message
class Prices(gyre.Workload):
    def generate(self, draw):
        return {"f": draw.choice(["total", "postage"]), "n": draw.integer(1, 9)}
%s
gyre.main(Prices)
"""
MODEL = """    initial = None
    def step(self, state, op):
        return state, {"price": op["n"]}"""
INVARIANTS = """    def check(self, history):
        for op in history:
            require(op, "total", "wrong total")
            require(op, "postage", "wrong postage")"""
# Never retries, and with BATCH > 1 never sends an incomplete batch.
BROADCAST = NODE % """BATCH = 2
values, batch = [], []
def handle(f):
    if f == "share":
        return values.extend(body["values"])
    if f == "broadcast":
        values.append(body["message"])
        batch.append(body["message"])
    if len(batch) == BATCH:
        send("n1" if message["dest"] == "n0" else "n0", type="share", values=batch)
        batch.clear()
    return {"messages": values} if f == "read" else {}"""
# Keeps its counter in a file if SAVES, but never syncs that file.
IDS = NODE % """SAVES = False
file = open("ids", "a" if SAVES else "w", buffering=1)
def handle(f):
    if f != "init":
        file.write("\\n")
    return {} if f == "init" else {"id": file.tell()}"""
SUITE = """import unittest
class Tax(unittest.TestCase):
    # mark
    def test_rounding(self):
        self.assertEqual(int(0.29 * 100), 29)
"""
# Truncates each echo. Variants of the shrunk failure have one request, so only a fresh seed reaches the 15th.
ECHO = NODE % """import itertools
count = itertools.count()
def handle(f):
    if next(count) == 15:
        pass
    return {} if f == "init" else {"echo": body["echo"][:5]}"""


class Case(StackTestCase):
    def json_of(self, command, status):
        return json.loads(self.sh(f"{command} --jobs 1 --json", status).splitlines()[-1])

    def shop(self, checks=MODEL):
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)
        self.write("shop.py", SHOP, 0o755)
        self.write("prices.py", PRICES % checks, 0o755)
        self.write("gyre.toml", '[default]\nworkload = "./prices.py"\nbin = "./shop.py"\nnode-count = 1\nrate = 30\ntime-limit = 1\n'
                                "time-budget = 600\nshrink-budget = 600\n")


class Sweeps(Case):
    def assert_two_bugs_stay_apart(self, checks):
        self.shop(checks)
        first = self.json_of("gyre sweep", 1)["seed_file"]
        second = self.json_of("gyre sweep", 1)
        self.assertEqual(second["known"], [first])
        third = self.json_of("gyre sweep --seeds 1-3", 1)
        self.assertEqual((third["shrunk"], len(third["known"])), (None, 2))
        [operation] = json.loads(self.read(first))["config"]["operations"]
        self.write("shop.py", SHOP.replace(f'"{operation["f"]}": 7', f'"{operation["f"]}": 0'), 0o755)
        fixed = self.json_of(f"gyre replay --bisect --nearby 3 {first}", 0)
        self.assertEqual((fixed["variants"]["result"], fixed["variants"]["evidence"]), ("fails-differently", "weak"))
        self.json_of(f"gyre replay --bisect {second['seed_file']}", 1)

    @runs.long
    def test_two_operations_of_a_model(self):
        self.assert_two_bugs_stay_apart(MODEL)

    @runs.slow
    def test_two_invariants_with_one_helper(self):
        self.assert_two_bugs_stay_apart(INVARIANTS)

    def test_a_sweep_continues_until_the_program_changes(self):
        self.write("node", f"#!/bin/sh\n. {self.scratch}/start\n", 0o755)
        self.write("start", f"exec {runs.built('cpp-echo')}\n")
        sweep = "gyre sweep -w echo --bin ./node --node-count 1 --time-limit 1 --time-budget 0.5"
        first = self.json_of(sweep, 0)["seeds"]
        self.assertEqual(self.json_of(sweep, 0)["seeds"]["first"], first["finished"] + 1)
        self.assertEqual(self.json_of(f"{sweep} --first-seed 9000", 0)["seeds"]["first"], 9000)
        cut = self.json_of(f"{sweep} --seeds 1-100000", 0)["seeds"]
        self.assertEqual((cut["first"], cut["finished"] + cut["left_out"]), (1, 100000))
        self.write("start", "exit 1\n")
        for _ in range(2):
            self.assertEqual(self.json_of(sweep, 1)["seeds"]["first"], 1)

    def test_ctrl_c_saves_the_smallest_run_so_far(self):
        self.shop()
        with subprocess.Popen([runs.GYRE, "sweep", "-j1"], cwd=self.scratch, env=self.env, stdout=subprocess.PIPE, text=True) as sweep:
            next(line for line in sweep.stdout if line.startswith("Shrinking"))
            sweep.stdout.readline()
            sweep.send_signal(signal.SIGINT)
            self.assertIn("Saved as", sweep.stdout.read())
        self.json_of("gyre replay seeds/*.json", 1)

    def test_a_crash_comes_before_the_failure_of_its_client(self):
        self.write("server", "#!/bin/sh\nsleep 20; kill -ABRT $$\n", 0o755)
        result = self.gyre("test", "--service", "app=./server", "--client", "sleep 30; false", "--seed", 1, "--json", status=1).json()
        self.assertEqual((result["anomaly"], result["identity"]["symptom"]), ("signal", "command-failed"))
        self.assertIn("ABRT", self.sh("gyre explain | head -1"))


class Replays(Case):
    def save(self, find):
        self.sh(f"{find}; gyre save store/latest seeds/bug.json --nearby 0")

    @runs.long
    def test_bisect_ignores_an_older_bug_that_needs_a_fault(self):
        self.write("node", BROADCAST, 0o755)
        self.save("gyre test -w broadcast --bin ./node --node-count 2 --time-limit 10 --nemesis partition --seed 1; gyre shrink --time-budget 600")
        self.sh("sed -i 's/BATCH = 2/BATCH = 1/' node && gyre replay seeds/bug.json --nearby 2", 1)
        self.sh("gyre replay seeds/bug.json --nearby 2 --bisect")

    @runs.long
    def test_a_fix_meets_another_kind_of_fault(self):
        self.write("node", IDS, 0o755)
        self.write("faults", '{"at": "1s", "f": "kill", "nodes": ["n0"], "for": "0.1s"}')
        self.save("gyre test -w unique-ids --bin ./node --node-count 1 --time-limit 2 --rate 20 --rpc-timeout 0.2 --faults faults --seed 1")
        seed = json.loads(self.read("seeds/bug.json"))
        self.write("seeds/bug.json", json.dumps({**seed, "config": {**seed["config"], "nemesis": "kill,power"}}))
        self.assertIn("Still fails, in a variant with another kind of fault",
                      self.sh("sed -i s/False/True/ node && gyre replay seeds/bug.json --nearby 2", 1))

    @runs.long
    def test_a_recorded_fix(self):
        self.shop()
        self.save("gyre test --seed 1")
        self.write("shop.py", SHOP.replace(": 7", ": 0"), 0o755)
        self.assertIn("--rename", self.sh("sed -i s/default/ci/ gyre.toml && gyre replay seeds", 254))
        saved = self.read("seeds/bug.json")
        for wrong in "other=ci", "default=other", "ci":
            self.sh(f"gyre save --update seeds/bug.json --rename {wrong}", 254)
            self.assertEqual(self.read("seeds/bug.json"), saved)
        self.sh("UNUSED=private gyre save --update seeds/bug.json --rename default=ci --nearby 2")
        self.assertNotIn("UNUSED", self.read("seeds/bug.json"))
        watched = self.json_of("gyre replay seeds", 0)["files"][0]["variants"]
        self.assertEqual((watched["uses_proof"], watched["evidence"]), (True, "weak"))
        self.write("shop.py", SHOP + "# edited\n", 0o755)
        self.sh("gyre replay seeds", 4)

    @runs.long
    def test_a_suite(self):
        self.write("test_tax.py", SUITE)
        self.save("gyre run --seed 1 -- python3 -BS -m unittest test_tax.Tax.test_rounding")
        self.write("test_tax.py", SUITE.replace("# mark", "@unittest.expectedFailure"))
        self.assertIn("expected to fail", self.json_of("gyre replay seeds/bug.json --nearby 1", 2)["variants"]["not_exercised"])
        self.write("test_tax.py", "import tax_tables\n" + SUITE)
        self.sh("gyre replay seeds", 4)
        self.write("test_tax.py", SUITE.replace("int(", "round(").replace("test_rounding", "test_cents"))
        self.assertIn("--rename", self.sh("gyre save --update seeds/bug.json", 3))
        self.sh("gyre save --update seeds/bug.json --rename test_rounding=test_cents --nearby 1 && gyre replay seeds --nearby 1")

    @runs.long
    def test_another_test_fails_in_the_saved_run(self):
        self.write("test_tax.py", SUITE + "    def test_token(self):\n        self.assertTrue(__import__('os').urandom(1)[0] < 128)\n")
        self.save("""for seed in $(seq 20); do gyre test --service 'a=sleep 99' --client 'python3 -BS -m unittest' --seed $seed
                     grep -q failures=2 store/latest/node-logs/* && break; done""")
        printed = " ".join(self.sh("sed -i s/int/round/ test_tax.py && gyre replay seeds/bug.json --nearby 4", 1).split())
        self.assertRegex(printed, "the saved run fails differently.*The saved failure is gone")

    @runs.long
    def test_the_scenario_meets_a_saved_crash(self):
        self.shop()
        self.save("gyre test --seed 1")
        first = json.loads(self.read("seeds/bug.json"))["config"]["operations"][0]
        crash = f'    assert (body["type"], body.get("n"), body["msg_id"] < 3) != ("{first["f"]}", {first["value"]["n"]}, True)\n'
        self.write("shop.py", SHOP.replace(": 7", ": 0").replace("    reply =", crash + "    reply ="), 0o755)
        self.sh("gyre replay seeds/bug.json --nearby 3 --store store", 1)
        self.sh("gyre save store/latest seeds/crash.json --nearby 0")
        self.assertEqual(self.json_of("gyre replay seeds/bug.json --nearby 3", 0)["variants"]["evidence"], "weak")

    def test_a_script_that_skips_its_check(self):
        self.write("test.sh", '[ "$(od -An -N1 /dev/zero)" = 1 ] || { echo "error: no token"; exit 1; }\n')
        self.save("gyre run --seed 1 -- sh test.sh")
        self.assertIn("did far less", self.sh("sed -i '1i exit 0' test.sh && gyre replay seeds/bug.json"))


class Fixes(Case):
    """A fix holds if no run of its replay has a failure, except one that another seed file has."""

    def setUp(self):
        super().setUp()
        self.write("node", ECHO, 0o755)
        self.write("gyre.toml", '[default]\nworkload = "echo"\nbin = "./node"\nnode-count = 1\nrate = 30\ntime-limit = 1\n')
        self.sh("gyre test --seed 1; gyre shrink -j1 --time-budget 600; gyre save store/latest seeds/bug.json --regression --nearby 0")

    def fix(self, side_effect):
        self.write("node", ECHO.replace("[:5]", "").replace("pass", side_effect), 0o755)

    def replay(self, words, status, state):
        result = self.json_of(f"gyre replay {words} --nearby 1", status)
        result = result.get("files", [result])[0]
        self.assertEqual([each["state"] for each in result["obligations"] if each["name"] == "fix"], [state])
        return result

    def test_a_new_failure(self):
        self.fix("1 / 0")
        crash = self.replay("seeds", 4, "violated")["store"]
        self.assertIn("ZeroDivisionError", self.sh(f"gyre explain {crash}"))
        self.replay("store/latest", 1, "violated")
        self.assertIn("The saved failure is gone.", self.sh("gyre replay seeds/bug.json --nearby 1", 1))
        self.assertIn("That run: gyre explain", self.sh("gyre save --update seeds/bug.json --nearby 1", 3))
        self.sh("gyre replay seeds/bug.json --nearby 1 --bisect")
        self.sh(f"gyre save {crash} seeds/crash.json --nearby 0")
        for place in "seeds", "store/latest":
            self.replay(place, 0, "met")

    def test_an_unknown_fresh_seed(self):
        self.fix("while True: send('n0', type='again'); sys.stdin.readline()")
        self.sh("echo 'max-messages = 500' >>gyre.toml")
        result = self.replay("seeds/bug.json", 2, "unchecked")
        self.assertRegex(result["variants"]["not_exercised"], "is unknown")
        self.sh(f"gyre replay {result['variants']['store']}", 2)

    def test_a_sweep_reports_a_saved_scenario_that_fails_differently(self):
        [operation] = json.loads(self.read("seeds/bug.json"))["config"]["operations"]
        self.fix("pass")
        self.write("seeds/bug.json", self.read("seeds/bug.json").replace(operation["value"], "a rare text"))
        self.sh("gyre sweep --seeds 1-1")
        self.write("node", self.read("node").replace("    reply =", "    assert 'a rare text' not in line\n    reply ="), 0o755)
        self.assertIn("seeds/bug.json fails differently", self.sh("gyre sweep --seeds 1-1", 1))


if __name__ == "__main__":
    unittest.main()
