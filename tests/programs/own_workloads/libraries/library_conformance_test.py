#!/usr/bin/env python3
"""Every workload library gives the same responses to the same requests. See README.md."""

import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[3]
GYRE = os.path.abspath(os.environ.get("GYRE", "build/gyre"))

VALUE = {"text": "\"\\/\b\f\n\r\t\x01 é \U0001f600", "numbers": [0, -1, 2**53 - 1, 0.25, -1.5e-7], "more": [None, True, {}, []]}
STATE = {"n": 1}


def step(**op):
    return {"type": "step", "state": STATE, "op": op}


def result(value):
    return {"next": {"state": STATE, "result": value}}


def check(*ops):
    history = [{"index": index, "outcome": "ok", "final": op["f"] == "total", **op} for index, op in enumerate(ops)]
    return {"type": "check", "history": history}


# Pairs of a line from gyre and the line that the program must send next.
MODEL = [
    ({"type": "generate", "index": 9}, {"draw": 2, "mix": True}),
    ({"value": 1}, {"draw": 5}),
    ({"value": 4}, {"earlier": "a"}),
    ({"value": None}, {"op": {"f": "b", "n": 7, "id": 9, "prior": None}}),
    ({"type": "generate", "index": 10}, {"draw": 2, "mix": True}),
    ({"value": 0}, {"draw": 5}),
    ({"value": 0}, {"earlier": "a"}),
    ({"value": {"f": "a", "result": 5}}, {"op": {"f": "a", "n": 3, "id": 10, "prior": {"f": "a", "result": 5}}}),
    (step(f="add", n=2, value=VALUE), {"next": {"state": {"n": 3}, "result": VALUE}}),
    (step(f="add", n=0, value=None), result(None)),
    (step(f="add", n=0, value="x" * 200_000), result("x" * 200_000)),
    (step(f="any"), {"next": {"state": STATE}}),
    (step(f="pick"), {"draw": 2}),
    ({"value": 1}, result(20)),
    (step(f="lease", since=[0, 0.5], time=[2, None]), result(True)),
    (step(f="lease", since=[0, None], time=[0.25, 0.5]), result(False)),
    (step(f="lease", since=[0, None], time=[2, 3]), {"draw": 2}),
    ({"value": 0}, result(False)),
    (step(f="lease", since=[0, 0.5], time=[0.75, None]), {"draw": 2}),
    ({"value": 1}, result(True)),
    (check({"f": "a"}, {"f": "total", "result": 3}, {"f": "total", "outcome": "unknown"}), {"violation": None}),
]

# Pairs of the bound of a draw and its value: a boolean, a weighted choice, a list of up to three digits, and a text.
DRAWS = [(2, 1), (10, 9), (3, 2), (8, 0), (10, 4), (8, 0), (10, 5), (8, 1), (10, 6),
         (5, 3), (8, 1), (40, 39), (0xd800, 39), (8, 1), (40, 21), (8, 7), (40, 32), (128, 0), (8, 1), (40, 0), (8, 7), (9, 7)]
DRAWN = {"f": "rare", "flag": True, "digits": [4, 6], "text": "'\U0001f600\0'\U0001f600\0'"}
TICKETS = "-w echo --bin ./ticket_node.py --node-count 2 --time-limit 2 --rate 10 --rpc-timeout 0.1 --nemesis kill --nemesis-interval 0.3"

# The client, the node, the operation, and fields of the response. An error only has to contain the given text.
DRIVER = [
    ("c1", "up", {"f": "count"}, {"outcome": "ok", "result": 1}),
    ("c1", "up", {"f": "count"}, {"outcome": "ok", "result": 2}),
    ("c2", "up", {"f": "count"}, {"outcome": "ok", "result": 1}),
    ("c2", "up", {"f": "echo", "values": [VALUE]}, {"outcome": "ok", "result": VALUE}),
    ("c1", "up", {"f": "fail"}, {"outcome": "fail", "error": "sold out", "unreachable": False}),
    ("c1", "up", {"f": "unavailable"}, {"outcome": "fail", "error": "503", "unreachable": True}),
    ("c1", "up", {"f": "refused"}, {"outcome": "fail", "error": "refused", "unreachable": True}),
    ("c1", "up", {"f": "count"}, {"outcome": "ok", "result": 3}),
    ("c1", "up", {"f": "lost"}, {"outcome": "unknown", "error": "lost"}),
    ("c4", "up", {"f": "garbled"}, {"outcome": "unknown", "error": "garbled"}),
    ("c3", "down", {"f": "count"}, {"outcome": "fail", "error": "no greeting", "unreachable": True}),
    ("c3", "up", {"f": "count"}, {"outcome": "ok", "result": 1}),
]


class Conformance:
    """A subclass has `tool`, `build`, and the commands of two programs: `command` and `tickets`."""

    maxDiff = None

    @classmethod
    def setUpClass(cls):
        if not shutil.which(cls.tool):
            raise unittest.SkipTest(f"{cls.tool} is not installed")
        cls.scratch = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="libraries-")))
        for directory in HERE, ROOT / "workloads/sdk/workload", ROOT / "docs/guides/sweeps-and-ci":
            shutil.copytree(directory, cls.scratch, dirs_exist_ok=True)
        subprocess.run(["bash", "-ec", cls.build], cwd=cls.scratch, check=True)

    def start(self, command=None, **options):
        signal.alarm(120)  # A program that does not respond must not block the test.
        self.addCleanup(signal.alarm, 0)
        program = self.enterContext(subprocess.Popen((command or self.command).split(), cwd=self.scratch, stderr=subprocess.PIPE,
                                                     encoding="utf-8", **options))
        self.addCleanup(program.kill)
        return program

    def start_model(self, command=None, **variables):
        ours, its = map(self.enterContext, socket.socketpair())
        program = self.start(command, stdin=subprocess.DEVNULL, pass_fds=[its.fileno()],
                             env={**os.environ, **variables, "GYRE_WORKLOAD_FD": str(its.fileno())})
        its.close()
        stream = self.enterContext(ours.makefile("rw", encoding="utf-8"))

        def ask(message, ensure_ascii=True):
            print(json.dumps(message, ensure_ascii=ensure_ascii), file=stream, flush=True)
            return json.loads(stream.readline() or "null")
        return program, ask

    def start_driver(self):
        program = self.start(stdin=subprocess.PIPE, stdout=subprocess.PIPE)

        def send(client, **body):
            print(json.dumps({"src": client, "dest": "workload", "body": {"msg_id": 7, **body}}), file=program.stdin, flush=True)

        send("c0", type="init", node_id="workload", node_ids=["up"])
        self.assertEqual(json.loads(program.stdout.readline()),
                         {"src": "workload", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 7}})
        self.assertRegex(program.stderr.readline(), "Waiting for up: .*not yet")
        return program, send

    def test_description(self):
        description = self.start_model()[1]({"type": "describe"})["workload"]
        self.assertEqual(set(description.pop("methods")) - {"model_lines"}, {"generate", "invoke", "step", "check", "check_final"})
        self.assertEqual([description.pop(name, None) or [] for name in ("event_kinds", "event_services", "required_labels")], [[], [], []])
        description.pop("files", None)
        self.assertEqual(description, {"version": 1, "initial": {"n": 0}, "timed": True, "keep_clients": True, "final": [{"f": "total"}],
                                       "nodes": ["up"], "checker": "set", "checker_options": {"strict": True}})

    def test_draws_and_labels(self):
        ask = self.start_model(self.tickets)[1]
        self.assertEqual(ask({"type": "describe", "has_events": True})["workload"]["event_services"], ["n0", "n1"])
        message = ask({"type": "generate", "index": 0})
        for bound, value in DRAWS:
            self.assertEqual(message, {"draw": bound})
            message = ask({"value": value})
        self.assertEqual(message, {"op": DRAWN, "labels": ["drawn"], "counts": {"drawn": 1}})
        self.assertEqual(ask({"type": "check_events", "events": []}), {"violation": None})

    def test_a_property_from_the_sweep_to_the_fix(self):
        def gyre(line, status):
            done = subprocess.run(["sh", "-c", f"{GYRE} {line}"], cwd=self.scratch, text=True, stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, check=False)
            self.assertEqual(done.returncode, status, done.stdout)
            return done.stdout

        report = gyre(f"sweep {TICKETS} --properties '{self.tickets}' --seeds 1-5 --fixed --stop-after 1 --jobs 1", 1)
        self.assertRegex(report, r"(?i)invariant-violated \(tickets\.\w+:\d+\): a ticket is claimed twice")
        self.assertIn("\n2 operations, 1 fault", gyre("shrink store/latest --jobs 1", 1))
        gyre("save store/latest tickets.json --nearby 0", 0)
        node = self.scratch / "ticket_node.py"
        node.write_text("".join(line for line in node.read_text().splitlines(True) if "# the bug" not in line))
        self.assertRegex(gyre("replay tickets.json --nearby 1", 0), "labels +a ticket is claimed")

    def test_a_kept_client_lives_through_an_unknown_outcome(self):
        program, send = self.start_driver()
        for f in "count", "lost", "count":  # without waiting, as after a timeout
            send("c1", type="invoke", node="up", op={"f": f}, keep=True)
        responses = [json.loads(program.stdout.readline())["body"] for _ in range(3)]
        self.assertEqual([each.get("result", each["outcome"]) for each in responses], [1, "unknown", 2])

    def test_model(self):
        program, ask = self.start_model()
        for ensure_ascii in True, False:
            for request, response in MODEL:
                self.assertEqual(ask(request, ensure_ascii), response)
        for request, message, ops in (check({"f": "bad"}), "bad", [0]), (check({"f": "a"}, {"f": "total", "result": 0}), "wrong total", [1]):
            violation = ask(request)["violation"]
            self.assertEqual((violation["message"], violation["ops"]), (message, ops))
            self.assertRegex(violation["where"], r"(?i)^\w*probe\.\w+:\d+$")
        self.assertIsNone(ask(step(f="lease", since=None, time=None)))
        self.assertNotEqual(program.wait(), 0)

    def test_driver(self):
        program, send = self.start_driver()
        send("c9", type="invoke", node="up", op={"f": "hang"})
        for number, (client, node, op, expected) in enumerate(DRIVER):
            send(client, type="invoke", node=node, op=op, **({"replaces": "c9"} if number == 2 else {}))
            message = json.loads(program.stdout.readline())
            body = message["body"]
            json.dumps(body, ensure_ascii=False).encode()  # gyre rejects a lone surrogate
            self.assertEqual((message["dest"], body["type"], body["in_reply_to"]), (client, "invoke_ok", 7))
            self.assertIn(expected.get("error", ""), body.get("error", ""))
            self.assertEqual({name: body[name] for name in expected} | {"error": ""}, expected | {"error": ""})

    def test_a_mistake_in_invoke_ends_the_program(self):
        program, send = self.start_driver()
        send("c1", type="invoke", node="up", op={"f": "echo"})
        self.assertEqual(program.stdout.readline(), "")
        self.assertNotEqual(program.wait(), 0)

    def test_a_violation_in_invoke_ends_the_program(self):
        program, send = self.start_driver()
        send("c1", type="invoke", node="up", op={"f": "violation"})
        self.assertEqual(program.stdout.readline(), "")
        self.assertNotEqual(program.wait(), 0)

    def test_text_that_is_not_unicode_is_not_replaced(self):
        """The library ends the program, or sends a lone surrogate, which gyre rejects. Rust's types have no such text."""
        program, send = self.start_driver()
        send("c1", type="invoke", node="up", op={"f": "bytes"})
        line = program.stdout.readline()
        self.assertTrue(json.loads(line)["body"]["result"] == "\udcff" if line else program.wait() != 0, line)

    def call(self, *words, gyre=GYRE):
        done = subprocess.run([*self.command.split(), *words], cwd=self.scratch, env={**os.environ, "GYRE": gyre}, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        return done.returncode != 0, done.stdout

    def test_functions_for_test_runners(self):
        sweep = "sweep ci --seeds 1-1 --node-count 2 --time-limit 0.1 --rate 1000 --shrink-budget 0.1 --doublecheck-ratio 0".split()
        has_failed, report = self.call(*sweep)
        self.assertTrue(has_failed)
        self.assertIn("duplicated", report)
        subprocess.run([GYRE, "save", "store/latest", "bug.json"], cwd=self.scratch, check=True, stdout=subprocess.DEVNULL)
        self.assertTrue(self.call("replay", "bug.json")[0])
        self.assertEqual(self.call("replay", "bug.json", "--bin", "./fixed.py"), (False, ""))


class WithAssert(Conformance):
    def test_a_failed_assert_is_a_violation(self):
        self.assertEqual(self.start_model()[1](check({"f": "asserted"}))["violation"]["message"], "asserted")


class WithGuideExample(Conformance):
    """A subclass has `example`, the name of its file in the guide's table."""

    def test_the_guides_serial_example_finds_the_race(self):
        directory = shutil.copytree(ROOT / "docs/guides/your-own-workload", self.scratch / "guide")
        row = next(line for line in (directory / "README.md").read_text().splitlines() if f"]({self.example}) |" in line)
        build, workload = (cell.strip(" `") for cell in row.split("|")[-3:-1])
        subprocess.run(["sh", "-c", build], cwd=directory, env={**os.environ, "GOCACHE": self.scratch / "cache"}, check=True)
        sweep = f"{GYRE} sweep -w {workload} --service app=./wallets.py --time-limit 2 --seeds 1-5 --stop-after 1 --jobs 1"
        done = subprocess.run(["sh", "-c", f"{sweep} --doublecheck-ratio 0"], cwd=directory, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn("no-serial-order", done.stdout)


class Python(WithAssert, unittest.TestCase):
    tool, build, command = sys.executable, "", f"{sys.executable} workload_probe.py"
    tickets = f"{sys.executable} tickets.py"


class Go(WithGuideExample, unittest.TestCase):
    example = "coins.go"
    tool, command, tickets = "go", "./probe", "./tickets"
    build = "for name in probe tickets; do GOCACHE=$PWD/cache go build -o $name $name.go gyre.go; done"


class Java(WithAssert, WithGuideExample, unittest.TestCase):
    example = "Coins.java"
    tool, build = "javac", "javac -J-XX:TieredStopAtLevel=1 -Xlint:all -Werror -d classes Gyre.java Probe.java Seats.java Tickets.java"
    command = "java -XX:TieredStopAtLevel=1 -cp classes Probe"
    tickets = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp classes Tickets"

    def test_a_check_with_other_parameters_is_a_mistake(self):
        program, ask = self.start_model(WRONG_PARAMETERS="1")
        self.assertIsNone(ask({"type": "describe"}))
        self.assertIn("checkFinal", program.stderr.read())


class Rust(WithGuideExample, unittest.TestCase):
    example = "coins.rs"
    tool, command, tickets = "rustc", "./probe", "./tickets"
    build = """rustc --edition 2021 -D warnings --crate-type lib gyre.rs
               rustc --edition 2021 -D warnings --extern gyre=libgyre.rlib probe.rs
               rustc --edition 2021 -D warnings --extern gyre=libgyre.rlib tickets.rs
               rustc --edition 2021 -D warnings --extern gyre=libgyre.rlib --emit metadata seats.rs"""


TSC = "tsc --strict --target es2022 --module nodenext --typeRoots none --skipDefaultLibCheck probe.ts seats.ts tickets.ts"


class CommonJs(WithGuideExample, unittest.TestCase):
    example = "coins.js"
    tool, build, command = "tsc", f"""echo '{{"type": "commonjs"}}' >package.json; {TSC}""", "node probe.js"
    tickets = "node tickets.js"


class EsModule(Conformance, unittest.TestCase):
    tool, build, command = "tsc", f"""echo '{{"type": "module"}}' >package.json; {TSC}""", "node probe.js"
    tickets = "node tickets.js"
    test_a_property_from_the_sweep_to_the_fix = None  # CommonJs covers the same code.


if __name__ == "__main__":
    unittest.main(verbosity=2)
