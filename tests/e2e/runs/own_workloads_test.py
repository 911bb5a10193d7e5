#!/usr/bin/env python3
"""Workload programs (-w PROGRAM) and --serve. kinds_test.py crosses them with every command.

With --all: the services of tests/programs/own_workloads.
"""

import glob
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import textwrap
import tempfile
import unittest
import unittest.mock

import runs
from golden import Message

ROOT = runs.ROOT
LIBRARIES = os.path.join(ROOT, "workloads/sdk/workload")
DATA = os.environ.get("GYRE_DATA", "")
USAGE = 254

# Evaluates each request as a Python expression, so that one server can stand for many.
SERVER = """#!/usr/bin/python3 -BS
import os, socket, sys
data = {}
listener = socket.create_server((sys.argv[1], 80))
print("arguments", sys.argv[2:], os.environ["GYRE_PEERS"], flush=True)
while True:
    with listener.accept()[0] as connection:
        connection.sendall(repr(eval(connection.recv(1000))).encode())
"""
WORKLOAD = """#!/usr/bin/python3 -BS
import gyre, os, socket
def ask(node, expression):
    with socket.create_connection((node, 80), timeout=1) as connection:
        connection.sendall(expression.encode())
        return eval(connection.recv(100000))
class Base(gyre.Workload):
    def generate(self, draw):
        return {"f": "add", "n": draw.integer(1, 9)}
    def invoke(self, node, op):
        return ask(node, f"data.update(sum=data.get('sum', 0) + {op['n']}) or data['sum']")
class Own(Base):
BODY
gyre.main(Own)
"""
MODEL = """
initial = 0
def step(self, state, op):
    return state + op["n"], state + op["n"]
"""
GO_WORKLOAD = """package main
func main() {
	Workload[int]{Generate: func(Draw) Op { return Op{"f": "get"} }, Invoke: func(string, Op) (any, error) { return %s, nil },
		Step: func(state int, op Op) (int, any) { return state, %s }}.Main()
}
"""
SERVE = ("--serve", "./server.py 0.0.0.0", "--time-limit", 1, "--rate", 20, "--seed", 1)


class OwnWorkloadTestCase(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        for library in glob.glob(f"{LIBRARIES}/gyre.*"):
            shutil.copy(library, self.scratch)
        self.write("server.py", SERVER, 0o755)

    def workload(self, body):
        self.write("own.py", WORKLOAD.replace("BODY", textwrap.indent(textwrap.dedent(body), "    ")), 0o755)
        return "-w", "./own.py"

    def run_own(self, body, *options, status):
        return self.gyre("test", *self.workload(body), *SERVE, *options, status=status)

    def anomaly(self):
        return json.loads(self.read("store/latest/results.json"))["anomalies"][0]

    def invocations(self):
        return [op for op in self.history() if op["type"] == "invoke"]

    def shrink(self):
        self.gyre("shrink", "--jobs", 1, "--time-budget", 600, status=1, timeout=900)
        return json.loads(self.read("store/latest/run.json"))

    def shell(self, line, status):
        done = subprocess.run(["bash", "-ec", line], cwd=self.scratch, capture_output=True, text=True, check=False,
                              env={**os.environ, "GOCACHE": self.path("cache"), "GYRE": runs.GYRE})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def assert_replaced_clients_were_released(self):
        """The operations of the last three clients may still be running when the run ends."""
        replaced = len({op["process"] for op in self.history(with_recovery=True) if op["type"] == "invoke"}) - 1
        self.assertGreater(replaced, 3)
        self.assertIn(self.read("store/latest/node-logs/workload.log").count("released"), range(replaced - 2, replaced + 1))

    def needs(self, program):
        if not shutil.which(program):
            self.skipTest(f"{program} is not installed")


class Checks(OwnWorkloadTestCase):
    def test_correct_server_is_valid_and_deterministic(self):
        done = self.run_own(MODEL, "--latency", 30, "--doublecheck", "--json", status=0)
        self.assertEqual((done.json()["grade"], done.json()["doublecheck"]), ("exact", "equal"))
        self.assertEqual({op["process"] for op in self.history()}, {0, 1, 2, 3})
        self.assertIn("ok", {op["type"] for op in self.history()})

    def test_a_sweep_lists_unreached_lines_of_the_model(self):
        workload = self.workload("""
            initial = 0
            def step(self, state, op):
                if op["n"] > 9:
                    return state, "too large"
                if op["n"] < 0:
                    raise ValueError("not generated")
                return state + op["n"], state + op["n"]
            """)
        done = self.gyre("sweep", *workload, *SERVE[:-2], "--seeds", "1-2", status=0)
        line = self.read("own.py").splitlines().index('            return state, "too large"') + 1
        Message("unreached-model-lines", places=f"own.py:{line}").assert_in(done.out)

    def test_a_handled_exception_is_not_a_cause(self):
        body = MODEL + textwrap.dedent("""
            definite = (ConnectionRefusedError,)
            def invoke(self, node, op):
                try:
                    socket.create_connection((node, 81))
                except OSError as refused:
                    result = super().invoke(node, op)
                    if op["n"] > 6:
                        raise TimeoutError() CAUSE
                    return result
            """)
        self.run_own(body.replace("CAUSE", ""), status=0)
        self.run_own(body.replace("CAUSE", "from refused"), status=1)

    def test_a_service_must_respond_after_the_faults(self):
        self.write("faults", '{"at": "0.3s", "f": "kill", "nodes": ["n0"]}\n{"at": "0.5s", "f": "start", "files": "kept"}\n')
        body = """
            def invoke(self, node, op):
                if not ask(node, "data.setdefault('is_first', not os.path.exists('x')) and not open('x', 'w').close()"):
                    raise %s
            def check(self, history):
                pass
            """
        options = ("--node-count", 1, "--faults", "faults", "--recover-within", 5)
        self.assertIn("sold", self.run_own(body % "gyre.Fail('sold out')", *options, status=2).out)
        self.assertIn("no-recovery", self.run_own(body % "TimeoutError()", *options, status=1).out)

    @runs.long
    def test_a_failed_connect_and_unavailable_are_no_responses(self):
        self.write("faults", '{"at": "0.3s", "f": "kill", "nodes": ["n0"]}\n{"at": "0.5s", "f": "start", "files": "kept"}\n')
        body = """
            def %s(self, node, *op):
                if not ask(node, "data.setdefault('is_first', not os.path.exists('x')) and not open('x', 'w').close()"):
                    raise %s
            def check(self, history):
                pass
            """
        options = ("--node-count", 1, "--faults", "faults", "--recover-within", 5)
        for method, error in ("connect", "TimeoutError('no greeting')"), ("invoke", "gyre.Unavailable('503')"):
            self.assertIn("no-recovery", self.run_own(body % (method, error), *options, status=1).out)

    def test_an_operation_that_never_succeeds_without_faults_is_unknown(self):
        done = self.run_own("""
            def generate(self, draw):
                return {"f": draw.choice(["get", "put"])}
            def invoke(self, node, op):
                if op["f"] == "put":
                    raise ConnectionResetError("the handler crashed")
            def check(self, history):
                pass
            """, status=2)
        self.assertRegex(done.out, r"(?s)\bput\b.*the\s+handler\s+crashed")

    def test_output_without_a_newline_does_not_swallow_a_response(self):
        self.run_own(MODEL + textwrap.dedent("""
            def invoke(self, node, op):
                os.write(1, b"working...")
                return super().invoke(node, op)
            """), status=0)
        self.assertEqual({op["type"] for op in self.history()}, {"invoke", "ok"})

    def test_a_client_that_timed_out_is_released(self):
        self.run_own("""
            def invoke(self, node, op):
                __import__("time").sleep(0.25 if op["n"] > 5 else 0)
            def close_client(self):
                self.log = "released\\n"
            def __del__(self):
                os.write(2, getattr(self, "log", "").encode())
            """, "--rpc-timeout", 0.1, "--concurrency", 1, status=0)
        self.assert_replaced_clients_were_released()

    def test_async_methods(self):
        self.run_own(MODEL + textwrap.dedent("""
            async def connect(self, node):
                self.loop = __import__("asyncio").get_running_loop()
            async def invoke(self, node, op):
                return await self.loop.run_in_executor(None, super().invoke, node, op)
            """), status=0)

    def test_unknown_outcomes_may_take_effect_and_failures_may_not(self):
        body = MODEL + textwrap.dedent("""
            def invoke(self, node, op):
                result = super().invoke(node, op)
                if op["n"] > 6:
                    raise ERROR
                return result
            """)
        self.run_own(body.replace("ERROR", "TimeoutError()"), status=0)
        self.assertIn("info", {op["type"] for op in self.history()})
        self.run_own(body.replace("ERROR", "gyre.Fail('no')"), status=1)
        self.assertEqual(self.anomaly()["kind"], "unexpected-result")

    def test_several_allowed_results(self):
        body = """
            def step(self, state, op):
                return state, self.choose(OPTIONS)
            def invoke(self, node, op):
                return op["n"] % 3
            """
        self.run_own(body.replace("OPTIONS", "[0, 1, 2]"), status=0)
        self.run_own(body.replace("OPTIONS", "[0, 1]"), status=1)
        self.assertEqual(self.anomaly()["witness"]["expected"], [0, 1])

    def test_time_for_leases(self):
        body = """
            timed = True
            def invoke(self, node, op):
                now = "__import__('time').time()"
                return ask(node, f"{now} > data.get('until', 0) and not data.update(until={now} + 0.3)")
            def step(self, taken, op):
                is_free = taken is None or self.elapsed(taken, op["time"], LEASE)
                return op["time"] if is_free else taken, is_free
            """
        self.run_own(body.replace("LEASE", "0.3"), "--latency", 10, status=0)
        self.run_own(body.replace("LEASE", "0.6"), "--latency", 10, status=1)

    def test_final_check(self):
        body = """
            final = [{"f": "total", "n": 0}]
            def check_final(self, history, total):
                assert total["result"] == sum(op["n"] for op in history) + ERROR, "the total is wrong"
            """
        self.run_own(body.replace("ERROR", "0"), status=0)
        done = self.run_own(body.replace("ERROR", "1"), status=1)
        Message("own-invariant-violated").assert_in(done.out)

    def test_final_check_without_a_result_is_unknown(self):
        self.run_own("""
            final = [{"f": "total"}]
            def invoke(self, node, op):
                if op["f"] == "total":
                    raise gyre.Fail("never")
            def check_final(self, history, total):
                pass
            """, status=2)
        self.assertEqual(sum(op["f"] == "total" for op in self.invocations()), 5)

    def test_built_in_checker_and_generator(self):
        body = """
            checker = "txn-list-append"
            def invoke(self, node, op):
                steps = [f"data.setdefault({k}, []).append({v})" if f == "append" else f"READ" for f, k, v in op["value"]]
                results = ask(node, f"[{','.join(steps)}]")
                return [[f, k, v if f == "append" else read] for (f, k, v), read in zip(op["value"], results)]
            del Base.generate
            """
        self.run_own(body.replace("READ", "data.get({k}, [])[:]"), status=0)
        self.run_own(body.replace("READ", "data.get({k}, [])[:-1]"), status=1)
        self.assertRegex(self.anomaly()["kind"], "^(G|internal)")

    @runs.long
    def test_too_many_states_is_unknown(self):
        self.write("history.jsonl", "".join(json.dumps(op) + "\n" for op in [
            *({"process": i, "type": "invoke", "f": "add", "value": i} for i in range(30)),
            {"process": 30, "type": "invoke", "f": "read"}, {"process": 30, "type": "ok", "f": "read", "value": -1}]))
        workload = self.workload("""
            initial = 0
            def step(self, state, op):
                return (state | 1 << op["value"], gyre.ANY) if op["f"] == "add" else (state, state)
            """)
        Message("own-too-many-states").assert_in(self.gyre("check", *workload, "history.jsonl", status=2, timeout=900).out)

    def test_model_agrees_with_a_naive_search(self):
        """The model is a counter modulo 4 to which `add` adds 1 or 2. `read` returns it."""
        def is_explained(ops, state):
            if all(op["type"] == "info" for op in ops):
                return True
            first = [op for op in ops if not any(other["type"] == "ok" and other["end"] < op["start"] for other in ops)]
            return any(is_explained([other for other in ops if other is not op], (state + step) % 4)
                       for op in first for step in ((1, 2) if op["f"] == "add" else (0,))
                       if op["f"] == "add" or op["type"] == "info" or op["value"] == state)

        draw, expected = random.Random(1), []
        for number in range(200):
            ops = [{"f": draw.choice(["add", "read"]), "type": draw.choice(["ok", "ok", "info", "fail"]), "process": i,
                    "value": draw.randrange(4), "start": (start := draw.random()), "end": start + draw.random() / 3}
                   for i in range(5)]
            ops[0].update(f="read", type="ok")
            entries = [*({**op, "type": "invoke", "at": op["start"]} for op in ops), *({**op, "at": op["end"]} for op in ops)]
            self.write(f"{number}.jsonl", "".join(json.dumps({name: entry[name] for name in ("process", "type", "f", "value")}) + "\n"
                                                  for entry in sorted(entries, key=lambda entry: entry["at"])))
            expected.append(is_explained([op for op in ops if op["type"] != "fail"], 0))
        workload = self.workload("""
            initial = 0
            def step(self, state, op):
                return ((state + self.choose([1, 2])) % 4, gyre.ANY) if op["f"] == "add" else (state, state)
            """)
        done = self.gyre("check", "--json", *workload, *(f"{number}.jsonl" for number in range(200)), status=1)
        self.assertEqual([json.loads(line)["valid"] for line in done.out.splitlines()], expected)
        self.assertIn(True, expected)

    def test_check_of_a_stored_run(self):
        self.run_own(MODEL, status=0)
        self.gyre("check", "-w", "./own.py", "store/latest", status=0)
        self.gyre("check", *self.workload(MODEL.replace("= 0", "= 1")), "store/latest", status=1)
        self.assertIn("-w ./own.py", self.gyre("check", "store/latest", status=USAGE).err)

    @runs.long
    def test_sweep_varies_the_mix_and_names_what_never_succeeded(self):
        workload = self.workload("""
            def generate(self, draw):
                return {"f": draw.choice(["works", "broken"])}
            def invoke(self, node, op):
                if op["f"] == "broken":
                    raise gyre.Fail("no")
            def check(self, history):
                with open("shares", "a") as file:
                    print(sum(op["f"] == "works" for op in history) / len(history), file=file)
            """)
        done = self.gyre("sweep", *workload, *SERVE[:-4], "--rate", 200, "--seeds", "1-8", "--jobs", 1, status=2)
        Message("own-never-succeeded").assert_in(done.out)
        shares = [float(line) for line in self.read("shares").split()]
        self.assertGreater(max(abs(share - 0.5) for share in shares), 0.2)


class Mistakes(OwnWorkloadTestCase):
    @runs.long
    def test_mistakes_are_usage_errors(self):
        for body, expected in [
            ("import nothing", r"own\.py.*ModuleNotFoundError"),
            ("def generate(self, draw): return 1 / 0", r"own\.py\", line 13.*ZeroDivisionError"),
            ("def generate(self, draw): return {'n': 1}", r'\{"n":1\}'),
            ("def generate(self, draw): return {'f': 'add', 'n': 1, 'result': 1}", '"result"'),
            ("def generate(self, draw): return {'f': 'add', 'n': os.urandom(4).hex()}", "generate"),
            ("def invoke(self, node, op): return aks(node)", r"own\.py\", line 13.*NameError"),
            ("def invoke(self, node, op): return op['m']", "KeyError"),
            ("def invoke(self, node, op): socket.create_connection(host=node)", "TypeError"),
            ("def invoke(self, node, op): return b'bytes'", "bytes.*JSON"),
            ("def step(self, state, op): return state + 1, 1", r"own\.py\", line 13.*TypeError"),
            ("def step(self, state, op): return 1", "TypeError"),
            ("def step(self, state, op): return {1: 2}, gyre.ANY", r"\{1: 2\}"),
            ("def step(self, state, op): return state, os.urandom(4).hex()", "step"),
            ("def step(self, state, op):\n    while True: pass", "--step-wall-limit"),
            ("def check(self, history): return False", "TypeError"),
            ("def check(self, history): raise gyre.Violation('wrong', history)", r"own\.py\", line 13.*TypeError"),
            ("def check_final(self, history, op): pass", "final"),
            ("def setup(self, node): raise OSError('no table')", "--init-timeout.*--latency.*no table.*lines of n0:\n +arguments"),
            ("def final(self): return []", "final must be a value"),
            ("def checkFinal(self, history, op): pass", "checkFinal.*check_final"),
            ("checker = 'elle'", "'elle'"),
            ("definite = ('ECONNREFUSED',)", "definite"),
            ("nodes = ['db']", "'db'"),
        ]:
            with self.subTest(body):
                done = self.run_own(body, *(("--step-wall-limit", 2) if "while" in body else ()), status=USAGE)
                self.assertRegex(done.err, "(?s)" + expected)
                self.assertNotIn("gyre.py", done.err)

    def test_sweep_stops_at_a_mistake(self):
        workload = self.workload("def invoke(self, node, op): return aks(node)")
        done = self.gyre("sweep", *workload, *SERVE[:-2], "--seeds", "1-20", "--jobs", 1, status=USAGE)
        self.assertEqual((done.out + done.err).count("NameError"), 1, done)


class Serve(OwnWorkloadTestCase):
    def test_placeholders_and_variables(self):
        command = "./server.py {node} {index} {nodes} {peers:%s=%s:1} {other}"
        self.gyre("test", *self.workload("pass"), *SERVE, "--serve", command, "--node-count", 3, status=0)
        self.assertIn("arguments ['1', 'n0,n1,n2', 'n0=n0:1,n2=n2:1', '{other}'] n0,n2",
                      self.read("store/latest/node-logs/n1.log"))

    def test_server_on_localhost_is_not_ready(self):
        done = self.gyre("test", *self.workload(MODEL), *SERVE, "--serve", "./server.py 127.0.0.1", status=1)
        Message("own-not-listening").assert_in(done.out)
        self.assertRegex(done.out + done.err, "last lines of n0:\n +arguments")

    def test_setup_is_repeated_until_it_succeeds(self):
        self.run_own(MODEL + textwrap.dedent("""
            def setup(self, node):
                assert ask(node, "data.update(tries=data.get('tries', 0) + 1) or data['tries']") > 20
            """), status=0)
        self.assertGreater(self.invocations()[0]["time"], 2e9)

    def test_options_that_do_not_fit(self):
        for options in ("-w", "lin-kv"), (), (*self.workload(MODEL), "--bin", "./server.py"):
            self.assertIn("--serve", self.gyre("test", *SERVE, *options, status=USAGE).err)


class Libraries(OwnWorkloadTestCase):
    def find_sample_bug(self, language):
        printed = self.gyre("new", language, "workload", status=0).out
        commands = "\n".join(re.findall(r"(?m)^    (.*)", printed))
        self.assertIn("unexpected-result", self.shell(commands + " --jobs 1 --time-budget 600 --shrink-budget 0.1", status=1))
        self.assertIs(json.loads(self.read("store/latest/run.json"))["result"]["valid"], False)
        self.assertEqual(len(os.listdir(self.path("seeds"))), 1)

    @runs.long
    def test_new_python(self):
        self.find_sample_bug("python")

    @runs.long
    def test_new_go(self):
        self.needs("go")
        self.find_sample_bug("go")
        source = self.read("workload/seats.go")
        for wrong, expected in [(source.replace('op.Int("key")', 'op.Int("seat")'), r"panic.*seats\.go:\d+"),
                                (source[:source.index("\tdefinite :=")] + "Workload[struct{ count int }]{}.Main()\n"
                                 "_ = syscall.EIO }", "export the field count")]:
            self.write("workload/seats.go", wrong)
            self.shell("cd workload; go build -o seats seats.go gyre.go", status=0)
            self.assertRegex(self.gyre("test", "-w", "workload/seats", *SERVE, status=USAGE).err, "(?s)" + expected)

    @runs.slow
    def test_new_javascript(self):
        self.needs("node")
        self.find_sample_bug("javascript")
        source = self.read("workload/seats.js")
        for right, wrong, expected in [("http.request", "http.reqest", r"TypeError.*seats\.js:\d+"),
                                       ("initial = null", "initial = new Map()", "not JSON")]:
            self.write("workload/seats.js", source.replace(right, wrong), 0o755)
            self.assertRegex(self.gyre("test", "-w", "workload/seats.js", *SERVE, status=USAGE).err, "(?s)" + expected)

    @runs.long
    def test_go_values_are_compared_exactly(self):
        self.needs("go")
        for result, expected, status in [("int64(1<<62 + 1)", 'op["result"]', 0), ("int64(1<<62 + 1)", "int64(1 << 62)", 1),
                                         ("[]int{}", "[]int(nil)", 0), ("struct{ n int }{999}", "struct{ n int }{0}", USAGE)]:
            with self.subTest(expected):
                self.write("own.go", GO_WORKLOAD % (result, expected))
                self.shell("go build -o own own.go gyre.go", status=0)
                self.gyre("test", "-w", "./own", *SERVE, status=status)

    @runs.long
    def test_javascript_releases_a_client_that_timed_out(self):
        self.needs("node")
        self.write("own.js", """const { Workload, main } = require('./gyre.js');
            main(class extends Workload {
              generate(draw) { return { f: 'wait', ms: draw.choice([0, 250]) }; }
              invoke(node, op) { return new Promise((resolve) => setTimeout(resolve, op.ms)); }
              closeClient() { console.error('released'); }
            });""")
        self.gyre("test", "-w", "node own.js", *SERVE, "--rpc-timeout", 0.1, "--concurrency", 1, status=0)
        self.assert_replaced_clients_were_released()

    @runs.long
    def test_javascript_modules(self):
        self.needs("node")
        body = "class Own extends Workload { generate() { return { f: 'get' }; } invoke() { return 1; } %s } main(Own);"
        for package, imports in ("module", "import gyre from './gyre.js'; const { Workload, main } = gyre;"), \
                                ("module", "import { Workload, main } from './gyre.js';"), \
                                ("commonjs", "import { Workload, main } from './gyre.js';"):
            self.write("package.json", json.dumps({"type": package}))
            self.write("own.mjs", imports + body % "step(state) { return [state, 1]; }")
            self.gyre("test", "-w", "node own.mjs", *SERVE, status=0)
        self.write("own.mjs", imports + body % "check_final() {}")
        self.assertIn("checkFinal", self.gyre("test", "-w", "node own.mjs", *SERVE, status=USAGE).err)

    @runs.long
    def test_functions_for_pytest(self):
        self.workload(MODEL.replace("= 0", "= 1"))
        sweep = f"gyre.sweep('-w', './own.py', *{SERVE[:-2]}, '--seeds', '1-2', '--jobs', 1)"
        call = f"{sys.executable} -B -c \"import gyre; %s\" 2>&1"
        self.assertRegex(self.shell(call % sweep, status=1), r"(?s)AssertionError.*unexpected-result.*\b1 operation\b")
        self.gyre("save", "store/latest", "bug.json", status=0)
        self.assertIn("AssertionError", self.shell(call % "gyre.replay('bug.json')", status=1))
        self.workload(MODEL)
        self.shell(call % f"gyre.replay('bug.json'); {sweep}", status=0)


# The options of each service, in which BUG stands for a planted bug, and its bugs.
SERVICES = {
    "seats": ("-w ./seats.py --serve './seatd.py BUG' --node-count 3 --nemesis kill,partition --nemesis-interval 0.5",
              "late-confirm failover"),
    # The race needs a server that is mostly up.
    "jobs": ("-w ./jobs --serve './jobd BUG' --nemesis kill,pause", "forgets-leases racy-take"),
    "orders": ("-w ./orders.js --compose compose.yaml --nemesis kill,partition --nemesis-interval 0.5", "double-charge forgets-outbox"),
}


class Services(OwnWorkloadTestCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(os.path.join(ROOT, "tests/programs/own_workloads"), self.scratch, dirs_exist_ok=True)

    def sweep(self, name, bug, *more, status):
        with unittest.mock.patch.dict(os.environ, BUG=bug):
            self.gyre("sweep", *shlex.split(SERVICES[name][0].replace("BUG", bug)), "--time-limit", 5, "--rate", 20,
                      *more, status=status, timeout=3600)

    def cross(self, name, *options_of_correct):
        for bug in SERVICES[name][1].split():
            with self.subTest(bug):
                self.sweep(name, bug, "--seeds", "1-100", *runs.FIRST_FAILURE, status=1)
                small = self.shrink()
                self.assertLessEqual(small["result"]["operations"], 6)
                self.assertLessEqual(len(small["config"]["faults"]), 2)
        self.sweep(name, "", "--seeds", "1-200", *options_of_correct, status=0)

    @runs.wide
    def test_seats(self):
        self.cross("seats")

    @runs.wide
    def test_jobs(self):
        self.needs("go")
        self.shell("go build -o jobd jobd.go; go build -o jobs jobs.go gyre.go", status=0)
        # The only server can be down for a whole 5 s, which makes a run unknown.
        self.cross("jobs", "--time-limit", 10, "--rate", 10)

    @runs.wide
    def test_orders(self):
        self.needs("node")
        images = self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
        self.enterContext(unittest.mock.patch.dict(os.environ, GYRE_IMAGES=images))
        self.shell(f"{sys.executable} -B {ROOT}/tests/programs/clusters/images.py node node.tar", status=0)
        self.gyre("images", "add", "node.tar", status=0)
        self.addCleanup(self.gyre, "images", "remove", "shop:1", "shop-client:1", "redis:7")
        os.remove(self.path("node.tar"))
        self.cross("orders")

    @unittest.skipUnless(os.path.isdir(f"{DATA}/knossos"), "GYRE_DATA has no histories")
    def test_register_model_agrees_with_the_built_in_checker(self):
        for pattern, initial, nil_read in [("knossos/cas-register/*/*.edn", "0", "any"),
                                           ("oracle/cas-register.dev.jsonl", "null", "any"),
                                           ("porcupine/jepsen/*.log", "null", "absent")]:
            files = glob.glob(f"{DATA}/{pattern}")
            built_in, own = (
                [json.loads(line)["valid"] for line in self.gyre("check", "--json", *how, *files).out.splitlines()]
                for how in (("-w", "cas-register", "--initial", initial), ("-w", f"./register.py {initial} {nil_read}")))
            self.assertLessEqual({True, False}, set(built_in))
            self.assertEqual(own, built_in)


if __name__ == "__main__":
    unittest.main()
