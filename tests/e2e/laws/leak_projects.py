"""The projects of leaks.py. Their programs put every secret that they get into each log, error, request and response."""

from __future__ import annotations

from pathlib import Path
from typing import NamedTuple

TESTS = Path(__file__).resolve().parents[2]
PYTHON = "#!/usr/bin/python3 -BS\n"

# leaks.py puts FAILURE, FORM, FIRST, BEFORE, AFTER and SPLIT in front of this text.
PLANT = r"""
import json, os, re, sys, time
from urllib.parse import quote, quote_plus, unquote
FORMS = {"plain": str, "json": json.dumps, "nested": lambda text: json.dumps(json.dumps(text)), "repr": repr,
         "percent": lambda text: quote(text, safe=""), "form": quote_plus, "bytes": lambda text: repr(text.encode())}
def values():
    found = [os.environ.get(name, "") for name in ("API_TOKEN", "DB_URL", "DEPLOY_KEY")]
    found += [unquote(each) for each in re.findall(r"(?:app:|assword=)([^@&;]+)", found[1])]
    found += [word[6:] for word in sys.argv if word.startswith("--key=")]
    found = [each for each in found if each]
    return found[FIRST % len(found):] + found[:FIRST % len(found)]
def text():
    return "_" * BEFORE + " " + " and ".join(map(FORMS[FORM], values())) + " " + "_" * AFTER
def log():
    line = "ERROR " + text() + "\n"
    sys.stderr.write(line[:BEFORE + SPLIT]); sys.stderr.flush()
    time.sleep(0.002)
    sys.stderr.write(line[BEFORE + SPLIT:]); sys.stderr.flush()
def misbehave(count):
    log()
    if count > 2 and FAILURE in ("crash", "outage"):
        raise RuntimeError("cannot reach " + text())
    if count > 2 and FAILURE == "assertion":
        print(json.dumps({"antithesis_assert": {"assert_type": "always", "condition": False, "message": text()}}), file=sys.stderr)
def run(main):
    if FAILURE != "outage":
        return main()
    import threading
    threading.Thread(target=main).start()
    time.sleep(1e6)
"""
ASK = """import socket
def ask(host):
    from urllib.parse import quote
    with socket.create_connection((host, 80), timeout=0.5) as connection:
        body = plant.text().encode()
        connection.sendall(f"POST /cgi-bin/ask?q={quote(plant.values()[0], safe='')} HTTP/1.0\\r\\nContent-Length: {len(body)}\\r\\n\\r\\n".encode() + body)
        head, _, answer = connection.makefile("rb").read().decode().partition("\\r\\n\\r\\n")
    if " 200 " not in head:
        raise ConnectionError(answer)
    return answer
"""
NODE = PYTHON + "import json, os, sys, plant\n" + ASK + """
def main():
    for count, line in enumerate(sys.stdin):
        message = json.loads(line)
        request = message["body"]
        body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        if request["type"] == "echo":
            plant.misbehave(count)
            try:
                said = ask(os.environ["GYRE_SERVICE"]) if "GYRE_SERVICE" in os.environ else plant.text()
            except OSError as error:
                said = str(error)
            body |= {"echo": said if count > 2 and plant.FAILURE == "response" else request["echo"], "note": said}
            if plant.FAILURE == "error":
                body = {"type": "error", "code": 13, "text": said, "in_reply_to": request["msg_id"]}
            if count > 2 and plant.FAILURE == "bad-line":
                print(said, flush=True)
            if count > 2 and plant.FAILURE == "bad-reply":
                body["type"] = said
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
plant.run(main)
"""
SERVER = PYTHON + """import socket, plant
def main():
    listener = socket.create_server(("", 80), reuse_port=True)
    for count in range(10 ** 9):
        with listener.accept()[0] as connection:
            connection.recv(100000)
            plant.misbehave(count)
            body = plant.text().encode()
            status = "500 Error" if plant.FAILURE == "error" and count > 2 else "200 OK"
            connection.sendall(f"HTTP/1.0 {status}\\r\\nContent-Length: {len(body)}\\r\\n\\r\\n".encode() + body)
plant.run(main)
"""
SETUP = PYTHON + 'import plant\nplant.log()\nassert plant.FAILURE != "setup", plant.text()\n'
# Each check first asserts that it got the real token. Otherwise the run would pass, which the law does not allow.
WORKLOAD = PYTHON + "import os, gyre, plant\n" + ASK + """
assert plant.FAILURE != "startup", plant.text()
class Asks(gyre.Workload):
    def generate(self, draw):
        return {"f": "ask", "login": plant.values()}
    def invoke(self, node, op):
        plant.log()
        try:
            return {"said": ask(node), "token": os.environ["API_TOKEN"]}
        except ConnectionError as error:
            raise gyre.Unavailable(str(error))
    def check(self, history):
        gyre.label(plant.values()[0][:100])
        if plant.FAILURE == "mistake":
            raise KeyError(plant.text())
        for op in history:
            if plant.FAILURE == "response" and op.get("result", {}).get("token") == os.environ["API_TOKEN"]:
                raise gyre.Violation("the server said " + op["result"]["said"], op)
gyre.main(Asks)
"""
PROPERTIES = PYTHON + """import os, gyre, plant
class Rules(gyre.Workload):
    def check_events(self, events):
        for event in events:
            if event["kind"] == "log" and plant.FORMS[plant.FORM](os.environ["API_TOKEN"]) in event["text"]:
                raise gyre.Violation(plant.text(), event, *[each for each in events if each["kind"] != "log"][-6:])
gyre.main(Rules)
"""
CLIENT = PYTHON + "import sys, time, plant\n" + ASK + """
for _ in range(6):
    time.sleep(0.1)
    plant.log()
    said = ask(sys.argv[1])
assert plant.FAILURE != "response", said
"""
SUITE = """import os, unittest, plant
class Login(unittest.TestCase):
    def test_login(self):
        plant.log()
        if "DOCKER_HOST" in os.environ:
            from docker_api import Container
            variables = [f"{name}={os.environ[name]}" for name in ("API_TOKEN", "DB_URL")]
            print(Container(Image="app:1", Cmd=None, Env=variables).do("start").run("echo $API_TOKEN $DB_URL"))
        if plant.FAILURE == "crash":
            os.write(2, plant.text().encode())
            os.abort()
        if plant.FAILURE == "error":
            with self.subTest(plant.values()[0]):
                raise KeyError(plant.text())
        if plant.FAILURE == "response":
            self.assertEqual(plant.text(), "welcome")
unittest.main(argv=["test"])
"""
START = """#!/bin/sh
echo "ERROR $API_TOKEN $DB_URL" >&2
mkdir -p /srv/cgi-bin
printf '#!/bin/sh\\ncat >/dev/null\\necho\\necho "$API_TOKEN $DB_URL"\\n' >/srv/cgi-bin/ask
chmod +x /srv/cgi-bin/ask
[ "$FAILURE" = exit ] || exec httpd -f -h /srv
sleep 0.3; echo "cannot reach $DB_URL with $API_TOKEN" >&2; exit 3
"""
INSIDE = """#!/bin/sh
sleep 0.2; echo "the server said $(wget -qO- --post-data "$DB_URL" http://app/cgi-bin/ask) to $1"; exit 1
"""
BUILD = f"""#!/usr/bin/python3 -B
import sys
sys.path.insert(0, {str(TESTS.parent / "tools/containers")!r})
from make_image import Image, Layer, busybox, save
start = Layer({{"/start": open("start.sh", "rb").read(), "/inside": open("inside.sh", "rb").read()}})
save("images.tar", Image("app:1", [busybox(), start], {{"Cmd": ["/start"]}}))
"""
COMPOSE = """services:
  app: {image: 'app:1', environment: [API_TOKEN, DB_URL, FAILURE=%s]}
"""
TESTS_SERVICE = "  tests: {image: 'app:1', command: [/inside, '${SIGNING_KEY}'], environment: [DB_URL]}\n"


def files_of(kind: str, failure: str, settings: str) -> dict[str, str]:
    return {"plant.py": settings + PLANT, "node.py": NODE, "server.py": SERVER, "setup.py": SETUP, "load.py": WORKLOAD,
            "rules.py": PROPERTIES, "client.py": CLIENT, "suite.py": SUITE, "start.sh": START, "inside.sh": INSIDE,
            "build.py": BUILD, "compose.yaml": COMPOSE % failure + TESTS_SERVICE * (kind == "compose-inside"),
            "gyre.py": (TESTS.parent / "workloads/sdk/workload/gyre.py").read_text(),
            "docker_api.py": (TESTS / "e2e/docker/docker_api.py").read_text()}


class Kind(NamedTuple):
    options: str
    failures: tuple[str, ...]
    inherits: bool = False  # only its command gets DB_URL, so a value that does not look secret needs no --env


KEY = '"--key=$SIGNING_KEY"'
LOAD = "--time-limit 1 --rate 10 --concurrency 2 --recover-within 2"
IMAGES = "--compose compose.yaml --images images.tar"
OF_SERVERS = ("crash", "outage", "assertion", "response", "error", "property")
OF_NODES = (*OF_SERVERS, "bad-line", "bad-reply")
OF_SUITES = ("crash", "response", "error", "property")

KINDS = {
    "nodes": Kind(f"-w echo --bin ./node.py --node-count 1 {LOAD} -- {KEY}", OF_NODES),
    "serve-workload": Kind(f"-w ./load.py --serve './server.py '{KEY} {LOAD}", (*OF_SERVERS, "mistake", "startup")),
    "services-workload": Kind(f"-w ./load.py --service api=./server.py --setup api=./setup.py {LOAD}", (*OF_SERVERS, "setup")),
    "serve-client": Kind(f"--serve './server.py '{KEY} --client './client.py n0' --time-limit 2", OF_SERVERS),
    "compose-adapter": Kind(f"{IMAGES} -w echo --adapter ./node.py {LOAD}", ("exit", "response", "error", "bad-line")),
    "compose-workload": Kind(f"{IMAGES} -w ./load.py {LOAD}", ("exit", "response", "property")),
    "compose-client": Kind(f"{IMAGES} --client './client.py app' --time-limit 2", ("exit", "response")),
    "compose-inside": Kind(f"{IMAGES} --client tests --time-limit 2", ("response",)),
    "run": Kind(f"--date 2031-01-01 -- /usr/bin/python3 -BS suite.py {KEY}", OF_SUITES, inherits=True),
    "run-docker": Kind(f"--docker --date 2031-01-01 -- /usr/bin/python3 -BS suite.py {KEY}", OF_SUITES, inherits=True),
}
