#!/usr/bin/env python3
"""The decoders on the traffic of real servers and clients. With --all, tshark checks them and the capture."""

import json
import os
import re
import shutil
import struct
import subprocess
import unittest

import runs
import tshark

LOGS_IN = """#!/bin/sh
redis-cli -h n0 --no-auth-warning -a hunter2 SET note-7 "$(printf '%0100d' 0) <img src=x> $API_TOKEN" >/dev/null
python3 -c '
import http.client
connection = http.client.HTTPConnection("n1", 8000)
connection.putrequest("GET", "/note-7?password=hunter2", skip_host=True, skip_accept_encoding=True)
connection.putheader("Cookie", "hunter2")
connection.putheader("X-Note", "\\x9b2J")
connection.endheaders()
connection.getresponse().read()'
echo note-7 is missing
exit 1
"""
REDIS = "#!/bin/sh\nexec redis-server --requirepass hunter2\n"
ETCD = ("etcd --name {node} --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{node}:2379 "
        "--listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{node}:2380 "
        "--initial-cluster n0=http://n0:2380,n1=http://n1:2380,n2=http://n2:2380")
ETCDCTL = """#!/bin/sh
sleep 5
for node in n0 n1 n2; do etcdctl --endpoints $node:2379 put key-$node value && etcdctl --endpoints $node:2379 get key-n0; done
etcdctl --endpoints n0:2379 get key-n0 --rev 99
"""
MARIADB = """#!/bin/sh
exec /usr/sbin/mariadbd --no-defaults --datadir="$PWD" --socket="$PWD/socket" --user="$(id -un)" --skip-grant-tables \
  --skip-innodb --default-storage-engine=MyISAM
"""
SQL = """#!/bin/sh
mariadb --no-defaults --skip-ssl -h n0 -u shop -e "CREATE DATABASE d; CREATE TABLE d.t (n INT PRIMARY KEY, s TEXT);
  INSERT INTO d.t VALUES (1, 'a'), (2, NULL); SELECT * FROM d.t; INSERT INTO d.t VALUES (1, 'b')"
"""
STATEMENTS = """#!/bin/sh -e
sleep 5
maria='jdbc:mariadb://n1/shop?user=app'
java -XX:TieredStopAtLevel=1 -cp .:/usr/share/java/postgresql.jar:/usr/share/java/mariadb-java-client.jar Statements \\
  'jdbc:postgresql://n0/postgres?user=postgres' "$maria" "$maria&useServerPrepStmts=true" "$maria&useServerPrepStmts=true&useBulkStmts=true"
./statements
/usr/bin/python3 -c '
import psycopg
with psycopg.connect("host=n0 user=postgres") as db, db.pipeline():
    db.execute("CREATE TABLE python (id int)")
    db.cursor().executemany("INSERT INTO python VALUES (%s)", [[id] for id in range(100)])'
sleep 1
"""
WRITES_EVENTS = """#!/usr/bin/python3 -BS
import json, gyre
class Events(gyre.Workload):
    event_kinds = ["request"]
    def check_events(self, events):
        json.dump(events, open("events.json", "w"))
gyre.main(Events)
"""


class Requests(runs.RunsTestCase):
    def fail_with(self, script, *options, env=None):
        self.write("test.sh", script, 0o755)
        self.gyre("test", *options, "--client", "./test.sh", "--seed", "1", status=1, env=env, timeout=600)
        return [json.loads(line) for line in self.gyre("journal", "--requests", "--json", status=0).out.splitlines()]

    def log_in(self):
        self.write("redis.sh", REDIS, 0o755)
        self.env = {**os.environ, "API_TOKEN": "hunter3"}
        return self.fail_with(LOGS_IN, "--serve", "./redis.sh", "--node-count", "2", "--node", "n1=python3 -m http.server 8000",
                              "--env", "API_TOKEN", env=self.env)

    def test_reports_have_whole_bodies_and_no_credentials(self):
        self.assertEqual([(call["request"], call["response"][:3]) for call in self.log_in()],
                         [("AUTH ***", "OK"), (f"SET note-7 {'0' * 100} <img src=x> ***", "OK"), ("GET /note-7?password=***", "404")])
        self.gyre("explain", "--html", "report.html", status=0)
        for text in (self.gyre("explain", status=0).out, self.gyre("explain", "--json", status=0).out, self.read("report.html"),
                     self.read("store/latest/requests.jsonl")):
            self.assertIn("0" * 100, text)
            self.assertNotRegex(text, "hunter|\x9b")

    def test_a_capture_has_every_byte_at_its_virtual_time(self):
        calls = self.log_in()
        self.gyre("replay", "--pcap", "run.pcapng", status=1, env=self.env)
        with open(self.path("run.pcapng"), "rb") as file:
            rest, frames = file.read(), []
        while rest:
            kind, size, _, time = struct.unpack_from(">IIIQ", rest)
            if kind == 6:
                frames.append((time, rest[:size]))
            rest = rest[size:]
        self.assertEqual([time for time, frame in frames if b"0" * 100 + b" <img" in frame], [calls[1]["sent"]])

    def test_bad_input(self):
        self.log_in()
        for words in (("journal", "--requests", "--connections"), ("journal", "--requests", "--node", "nobody"),
                      ("explain", "--json", "--html", "x"), ("replay", "--pcap", "no/such/file")):
            self.assertEqual(self.gyre(*words, status=254, env=self.env).err.count("\n"), 1)
        self.write("store/latest/requests.jsonl", '{"format":1}\n{"from": 7}\n')
        self.assertIn("requests.jsonl:2", self.gyre("explain", status=254).err)
        os.remove(self.path("store/latest/requests.jsonl"))
        self.assertEqual(self.gyre("explain", "--json", status=0).json()["requests"], [])
        self.assertIn("--store", self.gyre("journal", "--requests", status=254).err)

    def test_a_masked_value_is_masked_everywhere(self):
        commands = "hset u password invented-4711\\nset copy invented-4711\\nget copy\\n"
        calls = self.fail_with(f"#!/bin/sh\nprintf '{commands}' | redis-cli -h n0 >/dev/null; exit 1", "--serve",
                               "redis-server --protected-mode no")
        self.assertEqual([(call["request"], call["response"]) for call in calls[-2:]], [("set copy ***", "OK"), ("get copy", "***")])

    def test_a_list_that_is_named_like_a_subscription(self):
        script = "#!/bin/sh\nprintf 'rpush jobs:unsubscribe a\\nblpop jobs:unsubscribe 1\\nset a A\\nget a\\n' | redis-cli -h n0; exit 1"
        calls = self.fail_with(script, "--serve", "redis-server --protected-mode no")
        self.assertEqual([call["response"] for call in calls[-4:]], ["1", "jobs:unsubscribe a", "OK", "A"])

    def test_responses_that_do_not_finish(self):
        shutil.copy(f"{runs.HERE}/evidence/cut-responses.py", self.scratch)
        calls = self.fail_with("#!/bin/sh\nexec python3 -S cut-responses.py", "--serve", "python3 -S cut-responses.py serve")
        self.assertEqual([(call["outcome"], round((call["ended"] - call["sent"]) / 1e9, 1), call["response_body"],
                           call.get("unfinished"), call.get("cancelled")) for call in calls],
                         [("closed", 1.0, "half", True, None), ("undecoded", 0.0, "", None, None),
                          ("abandoned", 0.5, "", None, True), ("abandoned", 0.3, "half", True, None)])
        self.assertIn(r"\<Order> but was: \<null> in \_\_init\_\_", self.gyre("explain", status=0).out.splitlines()[0])

    @runs.wide
    def test_real_clients_get_what_is_decoded(self):
        shutil.copytree(f"{runs.HERE}/protocols", self.scratch, dirs_exist_ok=True)
        nodes = [f"--node=n{i}=./start-server.sh {name}" for i, name in enumerate(("mysql", "redis", "http"), 1)]
        calls = self.fail_with("#!/bin/sh\nexec ./real_clients.py", "--serve", "./start-server.sh postgresql", "--node-count", "4", *nodes)
        *lines, last = self.read("store/latest/node-logs/test.log").splitlines()
        self.assertEqual(last, "done", lines[-20:])
        # The libraries do not show their logins, the preparation of statements, and the settings that they make.
        calls = [call for call in calls if not call["request"].startswith(("log in as", "prepare ", "SET ", "DEALLOCATE"))]
        self.maxDiff = None
        self.assertEqual([[call["protocol"], call["request"], call["response"], call["response_body"]] for call in calls],
                         [json.loads(line) for line in lines])
        print(f"the clients agree on {len(calls)} responses")

    @runs.wide
    def test_real_clients_statements_equal_the_servers_logs(self):
        shutil.copytree(f"{runs.HERE}/protocols", self.scratch, dirs_exist_ok=True)
        shutil.copy(f"{runs.ROOT}/workloads/sdk/workload/gyre.py", self.scratch)
        subprocess.run("javac Statements.java && GO111MODULE=off GOPATH=/usr/share/gocode go build statements.go", shell=True,
                       cwd=self.scratch, check=True)
        self.gyre("test", "--service", "n0=./start-server.sh postgresql", "--service", "n1=./start-server.sh mysql",
                  "--client", self.write("test.sh", STATEMENTS, 0o755), "--properties", self.write("events.py", WRITES_EVENTS, 0o755),
                  "--seed", 1, status=0, timeout=600)
        seen, bulks = {"n0": [], "n1": []}, []
        for event in json.loads(self.read("events.json")):
            if event["request"].startswith(("log in as", "prepare ", "sync")) or event["response"] == "skipped after an error":
                continue
            # MariaDB logs the parameter of a statement, but not the rows of a bulk statement.
            values = [value for value, in event["parameters"]]
            bulks += [list(map(int, values))] * (len(values) > 1)
            if event["request"].startswith("SELECT id FROM"):
                limit = values[0] if values else event["request"].split()[-1]
                self.assertEqual(sorted(event["rows"], key=lambda row: int(row[0])), [[str(id)] for id in range(int(limit))])
            seen[event["to"]].append(event["request"].replace("?", values[0] if len(values) == 1 else "?"))
        self.assertEqual(bulks, [list(range(1000)), [1000, 7, 1001]])
        self.maxDiff = None
        self.assertEqual(seen["n0"], re.findall(r"LOG:  (?:statement|execute \S+): (.*)", self.read("store/latest/node-logs/n0.log")))
        self.assertEqual(seen["n1"], re.findall(r"\d+ (?:Query|Execute)\t(.*)", self.read("store/latest/node-logs/n1.log")))
        self.assertGreater(min(map(len, seen.values())), 1100)

    def compare_with_tshark(self):
        self.gyre("replay", "--pcap", "run.pcapng", status=1, timeout=600)
        self.assertEqual(tshark.errors(self.path("run.pcapng")), [])
        ours = tshark.requests_of_gyre(self.gyre("journal", "--requests", "--json").out)
        self.assertEqual(ours, tshark.requests_of_tshark(self.path("run.pcapng")))
        print(f"tshark agrees on {sum(ours.values())} requests")

    @runs.wide
    def test_tshark_and_etcd(self):
        calls = [call for call in self.fail_with(ETCDCTL, "--serve", ETCD, "--node-count", "3") if call["protocol"] == "http2"]
        self.assertEqual((calls[0]["request"], calls[0]["request_body"].splitlines()[-1]), ("gRPC /etcdserverpb.KV/Put", '{1: "key-n0", 2: "value"}'))
        self.assertEqual([call["response"].split(":")[0] for call in calls], ["OK"] * 6 + ["OUT_OF_RANGE"])
        self.compare_with_tshark()

    @runs.wide
    def test_tshark_and_mariadb(self):
        self.write("mariadb.sh", MARIADB, 0o755)
        calls = self.fail_with(SQL, "--serve", "./mariadb.sh")
        self.assertEqual([(call["response"].split(":")[0], call["response_body"]) for call in calls[-3:]],
                         [("OK, 2 affected", ""), ("2 rows", "(1, a) (2, NULL)"), ("ERROR 1062", "")])
        self.compare_with_tshark()


if __name__ == "__main__":
    unittest.main(verbosity=2)
