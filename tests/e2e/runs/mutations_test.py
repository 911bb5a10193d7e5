#!/usr/bin/env python3
"""A mutation trial of verdicts: no broken version of the sample server is VALID, whichever program tests it."""

import os
import shutil
import subprocess
import unittest
from pathlib import Path

import runs

SAMPLES = Path(__file__).resolve().parents[3] / "workloads/sdk/workload"
# The sample has a planted bug, which the trial fixes first.
CORRECT = (SAMPLES / "seatd.py").read_text().replace("del holders[seat]  #", "del holders[seat]; save()  #")
CORRECT = CORRECT.replace("#!/usr/bin/env python3", "#!/usr/bin/python3 -BS")
CORRECT = CORRECT.replace("import sys\n", "import sys\nimport time\nRESTARTED = os.path.exists('ran')\nopen('ran', 'w').close()\n")

REQUEST = "        status = 200\n"
HOLD = "            holders[seat] = who\n"
RELEASE = "del holders[seat]; save()"
RESPOND = "        self.send_response(status)\n"
SERVE = "http.server.HTTPServer("


def before(line, statement):
    indentation = line[:len(line) - len(line.lstrip())]
    return line, f"{indentation}{statement}\n{line}"


MUTATIONS = {
    "hangs": before(REQUEST, "time.sleep(1e6)"),
    "hangs in release": (RELEASE, "time.sleep(1e6)"),
    "hangs after a restart": before(REQUEST, "time.sleep(1e6 * RESTARTED)"),
    "never accepts after a restart": (".serve_forever()", ".serve_forever() if not RESTARTED else time.sleep(1e6)"),
    "never listens": before(SERVE, "time.sleep(1e6)"),
    "never restarts": before(SERVE, "assert not RESTARTED"),
    "restarts on another port": ("int(sys.argv[1])", "int(sys.argv[1]) + RESTARTED"),
    "exits in a request": before(REQUEST, "os._exit(0)"),
    "aborts in release": (RELEASE, "os.abort()"),
    "raises in every request": before(REQUEST, "raise KeyError"),
    "raises in hold": before(HOLD, "raise KeyError"),
    "raises after a restart": before(REQUEST, "assert not RESTARTED"),
    "sends an empty response": (RESPOND, "        return\n"),
    "sends garbage": (RESPOND, "        self.wfile.write(b'garbage\\r\\n\\r\\n'); return\n"),
    "always responds with 500": before(RESPOND, "status = 500"),
    "responds with 503 after a restart": before(RESPOND, "status = 503 if RESTARTED else status"),
    "accepts everything": ("status = 409", "status = 200"),
    "rejects everything": before(REQUEST, "action = 'none'"),
    "sells a seat twice": (" and seat not in holders", ""),
    "lets anyone release": ("holders.get(seat) == who", "seat in holders"),
    "loses a release": (RELEASE, "pass"),
    "forgets all seats in a restart": ("holders = json.load(saved)", "pass"),
}

# A typical user's test: it retries until the server is back, and checks each status.
CLIENT = """#!/usr/bin/python3 -BS
import http.client, os, subprocess, time
def expect(path, status):
    for _ in range(20):
        try:
            connection = http.client.HTTPConnection("n0", 8000, timeout=1)
            connection.request("POST", path)
            assert connection.getresponse().status == status, path
            return
        except ConnectionRefusedError:
            time.sleep(0.2)
    raise SystemExit("the server is down")
expect("/hold/1/ann", 200)
for fault in ["kill", "n0"], ["heal"]:
    subprocess.run([os.environ["GYRE_FAULT"], *fault], check=True)
for path, status in ("/hold/1/bob", 409), ("/release/1/bob", 409), ("/release/1/ann", 200), ("/hold/1/bob", 200):
    expect(path, status)
"""
RESTARTS = "".join(f'{{"at": "{at}s", "f": "kill", "nodes": ["n0"]}}\n{{"at": "{at}.1s", "f": "start", "files": "kept"}}\n'
                   for at in (1, 2))
LOAD = ("--faults", "faults.jsonl", "--time-limit", 4, "--rate", 20, "--concurrency", 2, "--recover-within", 10)


class Mutations(runs.RunsTestCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(SAMPLES, self.scratch, dirs_exist_ok=True)
        self.write("faults.jsonl", RESTARTS)

    def status(self, server, options):
        self.write("seatd.py", server, 0o755)
        return self.gyre("test", "--serve", "./seatd.py 8000", "--seed", 1, *options).status

    def trial(self, *options):
        self.assertEqual(self.status(CORRECT, options), 0)
        for name, (old, new) in MUTATIONS.items():
            with self.subTest(name):
                self.assertEqual(CORRECT.count(old), 1)
                self.assertIn(self.status(CORRECT.replace(old, new), options), (1, 2))

    def needs(self, program):
        if not shutil.which(program):
            self.skipTest(f"{program} is not installed")

    @runs.long
    def test_client(self):
        self.write("client.py", CLIENT, 0o755)
        self.trial("--client", "./client.py")

    @runs.slow
    def test_python(self):
        self.trial("-w", "/usr/bin/python3 -BS seats.py", *LOAD)

    @runs.wide
    def test_javascript(self):
        self.needs("node")
        self.trial("-w", "node seats.js", *LOAD)

    @runs.wide
    def test_go(self):
        self.needs("go")
        subprocess.run(["go", "build", "-o", "seats", "gyre.go", "seats.go"], cwd=self.scratch, check=True,
                       env={**os.environ, "GOCACHE": self.path("cache")})
        self.trial("-w", "./seats", *LOAD)


if __name__ == "__main__":
    unittest.main()
