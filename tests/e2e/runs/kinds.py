"""The kinds of run that kinds_test.py crosses with every command: a small project for each, with a bug and its fix.

Most projects hand out ids from a counter. The bug is that a restart resets the counter.
"""

import dataclasses
import os
import re

import runs

KILLS = "--faults faults.jsonl --time-limit 1 --latency 1"
LOAD = "--rate 10 --concurrency 2"
# The pause has nothing to do with the bug, so that shrink and bisect have a fault to rule out.
FAULTS = """{"at": "400ms", "f": "kill", "nodes": ["NODE"]}
{"at": "410ms", "f": "start", "files": "kept"}
{"at": "900ms", "f": "pause", "nodes": ["NODE"]}
{"at": "910ms", "f": "resume"}
"""
PYTHON = "#!/usr/bin/python3 -BS\n"

PROTOCOL = PYTHON + """import json, os, sys
SETUP
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], "echo": request.get("echo")}
    if request["type"] == "generate":
        try:
            body["id"] = next_id(message["dest"])
        except OSError:
            body.update(type="error", code=13)
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""
COUNTER = """open("count", "w").close()  # the bug
def next_id(node):
    with open("count", "a") as file:
        file.write(".")
    return f"{node}-{os.path.getsize('count')}"
"""
NODE = PROTOCOL.replace("SETUP", COUNTER)
SERVER = PYTHON + "import os, socket\n" + COUNTER + """
listener = socket.create_server(("", 80), reuse_port=True)
print("ready", flush=True)
while True:
    with listener.accept()[0] as connection:
        connection.recv(100)
        connection.sendall(next_id(socket.gethostname()).encode())
"""
ASK = """import socket
def ask(host):
    with socket.create_connection((host, 80), timeout=0.3) as connection:
        connection.sendall(b"GET /cgi-bin/next HTTP/1.0\\r\\n\\r\\n")
        words = connection.makefile("rb").read().split()
    if not words or b"-" not in words[-1]:
        raise ConnectionError("no id")
    return words[-1].decode()
"""
ADAPTER = PROTOCOL.replace("SETUP", ASK + """import subprocess
server = subprocess.Popen([os.path.dirname(__file__) + "/server.py"], stdout=subprocess.PIPE)
server.stdout.readline()
def next_id(node):
    return ask("127.0.0.1")
""")
CONTAINER_ADAPTER = PROTOCOL.replace("SETUP", ASK + "def next_id(node):\n    return ask(os.environ['GYRE_SERVICE'])\n")
CHECK = PYTHON + ASK + """import sys, time
print("checking", open("expected.txt").read())
seen = set()
for _ in range(12):
    time.sleep(0.1)
    try:
        new = ask(sys.argv[1])
    except OSError:
        continue
    assert new not in seen, f"the id {new} was given twice"
    seen.add(new)
assert seen, "no id at all"
"""
WORKLOAD = PYTHON + ASK + """import gyre
class Ids(gyre.Workload):
    def generate(self, draw):
        return {"f": "generate"}
    def invoke(self, node, op):
        return {"id": ask(node)}
    def check(self, history):
        first = {}
        for op in history:
            if "result" in op and first.setdefault(op["result"]["id"], op) is not op:
                raise gyre.Violation(f"the id {op['result']['id']} was given twice", first[op["result"]["id"]], op)
gyre.main(Ids)
"""
with open(os.path.join(runs.ROOT, "workloads/sdk/workload/gyre.py"), encoding="utf-8") as library:
    OWN_WORKLOAD = {"workload.py": WORKLOAD, "gyre.py": library.read()}
SHELL_CHECK = """#!/bin/sh
for i in $(seq ${1:-1}); do
    sleep 0.1
    id=$(wget -qO- http://ids/cgi-bin/next 2>&1) || case $id in *404*) echo "$id"; exit 1;; *) continue;; esac
    [ -n "$id" ] || continue
    if grep -qsx "$id" /tmp/seen; then echo "the id $id was given twice"; echo FAIL; exit 1; fi
    echo "$id" >> /tmp/seen
done
"""
START = """#!/bin/sh
mkdir -p /data /srv/cgi-bin
: > /data/count  # the bug
printf '#!/bin/sh\\necho\\necho $$ >> /data/count\\necho ids-$(sed -n "/^$$\\\\$/=" /data/count | tail -1)\\n' > /srv/cgi-bin/next
chmod +x /srv/cgi-bin/next
exec httpd -f -h /srv
"""
LOCKING_START = """#!/bin/sh
if [ -e /data/lock ]; then echo "cannot take the lock" >&2; exit 3; fi  # the bug
touch /data/lock
exec sleep infinity
"""
BUILD = f"""#!/usr/bin/python3 -B
import sys
sys.path.insert(0, {os.path.join(runs.ROOT, "tools/containers")!r})
from make_image import Image, Layer, busybox, save
shell = busybox()
start = Layer({{"/start": open("start.sh", "rb").read()}})
save("images.tar", Image("ids:1", [shell, start], {{"Cmd": ["/start"]}}), Image("tools:1", [shell], {{"Cmd": ["sleep", "infinity"]}}))
"""
FLAKY = """import threading, time, unittest
class Pool(unittest.TestCase):
    def test_starts(self):
        started = []
        worker = threading.Thread(target=lambda: (time.sleep(0.001), started.append(1)))
        worker.start()
        time.sleep(0.02); worker.join = lambda: None  # the bug
        worker.join()
        self.assertTrue(started, "the worker has not started")
"""
# Its start is long enough for seeds to share it.
RUNNER = """import os, unittest
for _ in range(1200):
    os.stat(".")
unittest.main("test_pool")
"""
with open(os.path.join(runs.HERE, "../docker/docker_api.py"), encoding="utf-8") as library:
    DOCKER_API = library.read()
FLAKY_WITH_CONTAINER = """import socket, time, unittest
from docker_api import Container
class Ids(unittest.TestCase):
    def test_order(self):
        server = Container(Image="ids:1", Cmd=None, host={"PortBindings": {"80/tcp": [{"HostPort": "8000"}]}}).do("start")
        server.run("until wget -qO- localhost/cgi-bin/next; do sleep 0.1; done")
        first, second = [socket.create_connection(("localhost", 8000)) for _ in range(2)]
        first.sendall(b"GET /cgi-bin/next HTTP/1.0\\r\\n\\r\\n")
        wait = lambda: first.recv(1, socket.MSG_PEEK)
        wait = lambda: time.sleep(0.001)  # the bug
        wait()
        second.sendall(b"GET /cgi-bin/next HTTP/1.0\\r\\n\\r\\n")
        ids = [each.makefile().read().split()[-1] for each in (first, second)]
        assert ids == sorted(ids), "the ids are out of order"
"""
JAVASCRIPT = """#!/usr/bin/env node
const fs = require("fs");
fs.writeFileSync("count", "");  // # the bug
require("readline").createInterface({input: process.stdin}).on("line", line => {
  const {src, dest, body} = JSON.parse(line);
  if (body.type === "generate") fs.appendFileSync("count", ".");
  const id = body.type === "generate" ? `${dest}-${fs.statSync("count").size}` : undefined;
  console.log(JSON.stringify({src: dest, dest: src, body: {type: body.type + "_ok", in_reply_to: body.msg_id, id}}));
});
"""
JAVA = """import java.io.*;
import java.net.*;
public class Ids {
  public static void main(String[] arguments) throws IOException {
    new FileWriter("count").close();  // # the bug
    for (ServerSocket listener = new ServerSocket(80);;) {
      try (Socket connection = listener.accept(); Writer file = new FileWriter("count", true)) {
        connection.getInputStream().read(new byte[100]);
        file.append('.').flush();
        connection.getOutputStream().write("id-".concat(Long.toString(new File("count").length())).getBytes());
      } catch (IOException ignored) {
      }
    }
  }
}
"""
WAYS_TO_STOP = ('__import__("time").sleep(1e9)', 'lock = __import__("_thread").allocate_lock(); lock.acquire(); lock.acquire()')


@dataclasses.dataclass
class Kind:
    files: dict  # the line that ends with "# the bug" is all that the fix removes
    options: str
    failure: str  # a pattern for the headline
    against: str = ""  # the old version, within its checkout
    build: str = ""  # a shell command
    shares_runner: bool = False  # its seeds of `gyre run` continue from a snapshot, except for seed 1

    def __post_init__(self):
        if "GYRE_KEEP_PACKS" in os.environ:  # tests/platform/travel/check replays them in a slow, emulated machine
            self.options = f"--step-wall-limit 300 {self.options}"
        self.files["faults.jsonl"] = FAULTS.replace("NODE", "ids" if self.has_images else "n0")
        if self.has_images and "compose.yaml" in self.files:
            self.build = "./build.py"
            self.files["compose.yaml"] = self.files["compose.yaml"].replace("'ids:1',", "'ids:1', environment: [API_TOKEN],")
        else:
            self.options = f"--env API_TOKEN {self.options}"

    @property
    def broken(self):
        """The files of a version that starts, but in which every operation fails."""
        if self.has_images:
            script = "app/run.sh" if "app/run.sh" in self.files else "start.sh"
            return {script: "#!/bin/sh\n" + ("exec httpd -f -h /tmp\n" if self.failure == TWICE else "sleep 0.2; exit 3\n")}
        edits = {"ids.py": ('"count", "a"', '"/no/count", "a"'), "other.py": ('"count", "a"', '"/no/count", "a"'),
                 "server.py": ("connection.sendall", "len"), "test_pool.py": ("started.append(1)", "None")}
        return {name: self.files[name].replace(*edit) for name, edit in edits.items() if name in self.files}

    def stopping(self, draw):
        """The files of a version that stops at a drawn request, in a drawn way."""
        count, way = draw.randint(1, 5), draw.choice(WAYS_TO_STOP)
        if self.has_images and self.failure != TWICE and "compose.yaml" in self.files:
            script = "app/run.sh" if "app/run.sh" in self.files else "start.sh"
            health = "healthcheck: {test: [CMD, test, -e, /up], interval: 100ms}, image:"
            return {script: f"#!/bin/sh\ntouch /up; sleep 0.{count + 3}; rm /up; exec sleep infinity\n",
                    "compose.yaml": self.files["compose.yaml"].replace("image:", health)}
        edits = {"start.sh": ("sh\\necho\\n", f"sh\\n[ $(wc -l < /data/count) -lt {count % 2 + 1} ] || sleep infinity\\necho\\n"),
                 "test_pool.py": ("        started = []", f"        {way}\n        started = []")}
        for name in ("ids.py", "server.py"):
            edits[name] = ('        file.write(".")', f'        if file.tell() >= {count}: {way}\n        file.write(".")')
        return {name: re.sub(r"(?m)^.*# the bug\n", "", self.files[name]).replace(*edit)
                for name, edit in edits.items() if name in self.files}

    @property
    def has_images(self):
        return "build.py" in self.files


def stack(more="", start=START, **files):
    compose = "services:\n  ids: {image: 'ids:1', volumes: ['data:/data']}\n" + more + "volumes: {data: {}}\n"
    return {"compose.yaml": compose, "build.py": BUILD, "start.sh": start, **files}


COMPOSE = f"--compose compose.yaml --images images.tar {KILLS}"
TWICE = r"id \S+ was given twice"
HOST_TEST = {"check.py": CHECK, "expected.txt": "unique ids"}

KINDS = {
    "nodes": Kind({"ids.py": NODE}, f"-w unique-ids --bin ./ids.py --node-count 1 {KILLS} {LOAD}", TWICE, "ids.py"),
    "mixed_programs": Kind(
        {"ids.py": NODE, "other.py": NODE.replace('open("count", "w").close()  # the bug\n', "")},
        f"-w unique-ids --bin ./ids.py --node-count 2 --node n1=./other.py {KILLS} {LOAD}", TWICE, "ids.py"),
    "server_behind_adapter": Kind(
        {"adapter.py": ADAPTER, "server.py": SERVER},
        f"-w unique-ids --bin ./adapter.py --node-count 1 {KILLS} {LOAD}", TWICE, "adapter.py"),
    "nodes_with_client": Kind(
        {"adapter.py": ADAPTER, "server.py": SERVER, **HOST_TEST},
        f"-w echo --bin ./adapter.py --node-count 1 --client './check.py n0' {KILLS} {LOAD}", TWICE, "adapter.py"),
    "compose_smoke_test": Kind(stack(start=LOCKING_START), COMPOSE, "cannot take the lock"),
    "compose_mounted_program": Kind(
        {**stack(start="#!/bin/sh\nexec sh /app/run.sh\n"), "app/run.sh": LOCKING_START,
         "compose.yaml": "services:\n  ids: {image: 'ids:1', volumes: ['data:/data', './app:/app']}\nvolumes: {data: {}}\n"},
        COMPOSE, "cannot take the lock"),
    "compose_test_commands": Kind(
        stack("  tests: {image: 'tools:1', volumes: ['./t:/opt/antithesis/test/v1/t']}\n", **{"t/serial_driver_ask.sh": SHELL_CHECK}),
        f"{COMPOSE} --setup-timeout 0 {LOAD}", TWICE),
    "compose_client_on_host": Kind(stack(**HOST_TEST), f"{COMPOSE} --client './check.py ids'", TWICE),
    "compose_client_in_container": Kind(
        stack("  tests: {image: 'tools:1', volumes: ['./check.sh:/check.sh']}\n", **{"check.sh": SHELL_CHECK}),
        f"{COMPOSE} --client 'tests=/check.sh 10'", TWICE),
    "compose_service_as_test": Kind(
        stack("  tests: {image: 'tools:1', command: /check.sh 10, volumes: ['./check.sh:/check.sh']}\n", **{"check.sh": SHELL_CHECK}),
        f"{COMPOSE} --client tests", TWICE),
    "compose_adapter": Kind(
        stack(**{"adapter.py": CONTAINER_ADAPTER}), f"{COMPOSE} -w unique-ids --adapter ./adapter.py {LOAD}", TWICE),
    "workload_with_serve": Kind(
        {"server.py": SERVER, **OWN_WORKLOAD},
        f"-w ./workload.py --serve ./server.py {KILLS} {LOAD}", TWICE, "server.py"),
    "workload_with_services": Kind(
        {"server.py": SERVER.replace("listener =", 'open("made-by-setup")\nlistener ='), "setup.sh": "#!/bin/sh\ntouch made-by-setup\n", **OWN_WORKLOAD},
        f"-w ./workload.py --service 'worker=sleep 1000' --service n0=./server.py --setup n0=./setup.sh {KILLS} {LOAD}", TWICE, "server.py"),
    "workload_with_compose": Kind(stack(**OWN_WORKLOAD), f"{COMPOSE} -w ./workload.py {LOAD}", TWICE),
    "workload_with_nodes": Kind(
        {"ids.py": NODE, **OWN_WORKLOAD, "workload.py": WORKLOAD.replace("def invoke", "def unused")},
        f"-w ./workload.py --bin ./ids.py --node-count 1 {KILLS} {LOAD}", TWICE, "ids.py"),
    "serve_with_client": Kind(
        {"server.py": SERVER, **HOST_TEST},
        f"--serve ./server.py --client './check.py n0' {KILLS}", TWICE, "server.py"),
    "gyre_run": Kind({"test_pool.py": FLAKY}, "--date 2031-01-01 -- /usr/bin/python3 -BS -m unittest test_pool",
                     r"Pool\.test_starts: .*the worker has not started"),
    "gyre_run_with_docker": Kind(
        {"test_ids.py": FLAKY_WITH_CONTAINER, "docker_api.py": DOCKER_API, "build.py": BUILD, "start.sh": START},
        "--docker --date 2031-01-01 -- /usr/bin/python3 -BS -m unittest test_ids",
        r"Ids\.test_order: .*the ids are out of order", build="./build.py && gyre images add images.tar"),
    "gyre_run_from_snapshot": Kind({"test_pool.py": FLAKY, "runner.py": RUNNER}, "--date 2031-01-01 -- /usr/bin/python3 -BS runner.py",
                                   r"Pool\.test_starts: .*the worker has not started", shares_runner=True),
}
# They differ from the others only in the files that they read, so they join only the columns in which a run travels.
LANGUAGE_KINDS = {
    "nodes_in_javascript": Kind({"ids.js": JAVASCRIPT}, f"-w unique-ids --bin ./ids.js --node-count 1 {KILLS} {LOAD}", TWICE),
    "server_in_java": Kind(
        {"Ids.java": JAVA, "start.sh": '#!/bin/sh\nexec java -cp "$(dirname "$0")" Ids\n', **HOST_TEST},
        f"--serve ./start.sh --client './check.py n0' {KILLS}", TWICE, build="javac Ids.java"),
}
