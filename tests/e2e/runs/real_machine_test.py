#!/usr/bin/env python3
"""What ordinary programs expect of a machine: a disk, a subnet, Docker's TTL, and a date at which their certificates are valid."""

import json
import re
import shutil
import subprocess
import time
import unittest

import runs

PYTHON = "/usr/bin/python3"
DISKS = """import os, subprocess
def kind(path):
    return subprocess.run(["stat", "-fc", "%T", path], capture_output=True, text=True, check=True).stdout.strip()
mounts = {words[4]: (words[2], words[7]) for words in map(str.split, open("/proc/self/mountinfo"))}
open("/dev/shm/file", "w").close()
memory = os.stat("/dev/shm").st_dev
assert os.stat("/dev/shm/file").st_dev == os.fstat(os.open("/dev/shm/file", os.O_RDONLY)).st_dev == memory
assert kind("/dev/shm/file") == "tmpfs" and mounts["/dev/shm"] == (f"0:{os.minor(memory)}", "tmpfs")
for folder in ".", "/tmp", "/var/lib", os.path.dirname(__file__):
    open(f"{folder}/file", "w").close()
    disk = os.stat(f"{folder}/file").st_dev
    assert os.major(disk) != 0 and disk == os.stat(folder).st_dev and kind(folder) == "ext2/ext3", folder
    assert (f"{os.major(disk)}:{os.minor(disk)}", "ext4") in mounts.values(), folder
"""
NETWORK = """import socket, struct
assert [line.split()[2] for line in open("/proc/net/if_inet6") if line.startswith("fd00")] == ["40"]
with socket.socket(type=socket.SOCK_DGRAM) as asker:
    asker.sendto(struct.pack(">6H", 1, 0x100, 1, 0, 0, 0) + b"\\3app\\0\\0\\1\\0\\1", ("127.0.0.11", 53))
    assert struct.unpack(">I", asker.recv(512)[-10:-6]) == (600,)
"""
LISTEN = """import socket
listener = socket.create_server(("", 8000))
{}
while True:
    listener.accept()[0].close()
"""
LOAD = """#!/usr/bin/python3
import socket
import gyre
class Load(gyre.Workload):
    def generate(self, draw):
        return {"f": "connect"}
    def invoke(self, node, op):
        socket.create_connection((node, 8000)).close()
gyre.main(Load)
"""
VERIFY = 'import subprocess\nsubprocess.run(["openssl", "verify", "-CAfile", "tls/dev.crt", "tls/dev.crt"], check=True)'
FRESH_IMPORT = """import ctypes
ctypes.CFUNCTYPE(ctypes.c_int)(lambda: 1)()
for _ in range(300):
    open(__file__).close()
import fresh
"""


class RealMachine(runs.RunsTestCase):
    def serve(self, check, *words, status=0):
        """Runs a server that begins with `check`."""
        shutil.rmtree(self.path("sample"), ignore_errors=True)
        self.gyre("new", "python", "workload", "sample", status=0)
        shutil.copy(self.path("sample/gyre.py"), self.scratch)
        self.write("load.py", LOAD, 0o755)
        self.write("app.py", LISTEN.format(check))
        return self.gyre("test", "-w", "./load.py", "--service", f"app={PYTHON} {self.path('app.py')}", "--seed", 1,
                         "--time-limit", 1, *words, status=status)

    def issue(self, name, *validity):
        subprocess.run(["mkdir", "-p", self.path("tls")], check=True)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=app", *validity, "-keyout", "/dev/null",
                        "-out", self.path(f"tls/{name}")], check=True, capture_output=True)

    def test_the_disk_of_a_service(self):
        self.serve(DISKS)

    def test_the_disk_of_a_service_in_its_project(self):
        self.serve(DISKS, "--files", ".")

    def test_the_disk_of_a_command(self):
        self.gyre("run", "--seed", 1, "--", PYTHON, self.write("look.py", DISKS), status=0)

    def test_a_power_failure_that_misses_a_file_proves_nothing(self):
        self.write("faults.jsonl", '{"at": "300ms", "f": "power-off", "nodes": ["app"], "for": "100ms"}\n')
        keeps_data = f"open({self.path('data')!r}, 'a').write('x')"
        self.assertIn("--files .", " ".join(self.serve(keeps_data, "--faults", "faults.jsonl", status=2).out.split()))
        self.serve(keeps_data, "--faults", "faults.jsonl", "--files", ".")

    def test_the_subnet_and_the_ttl(self):
        self.serve(NETWORK)

    @unittest.skipUnless(time.gmtime().tm_year < 2030, "the default date has passed")
    def test_the_date_follows_a_certificate(self):
        self.issue("dev.crt", "-days", "1")
        date = re.search(r"--date (\S+)", self.serve(VERIFY, "--files", ".").out)[1]
        self.assertGreater(date, time.strftime("%Y-%m-%dT%H:%M", time.gmtime()))
        self.gyre("replay", status=0)

    def test_a_bundle_and_a_certificate_that_lasts_keep_the_default_date(self):
        self.issue("dev.crt", "-days", "9000")
        self.issue("bundle.pem", "-days", "30")
        self.write("tls/bundle.pem", self.read("tls/bundle.pem") * 11)
        self.assertNotIn("--date", self.serve("", "--files", ".").out)

    @unittest.skipUnless(time.gmtime().tm_year < 2030, "the default date has passed")
    def test_a_failure_of_the_default_date_is_unknown(self):
        licence = "import time\nassert time.gmtime().tm_year < 2030"
        self.assertIn("passes at today's. Set --date", " ".join(self.serve(licence, status=2).out.split()))
        self.assertIn("passes at today's", " ".join(self.serve(licence, "--nemesis", "kill", status=2).out.split()))
        refuses = "import time\nwhile time.gmtime().tm_year >= 2030:\n    listener.close()\n    time.sleep(99)"
        self.assertIn("passes at today's", " ".join(self.serve(f"import time\ntime.sleep(0.1)\n{refuses}", status=2).out.split()))
        self.serve(licence, "--date", "2030-01-01", status=1)
        self.serve("assert False", status=1)

    @unittest.skipUnless(time.gmtime().tm_year < 2030, "the default date has passed")
    def test_a_failure_of_the_date_of_a_certificate_is_unknown(self):
        self.issue("dev.crt", "-days", "30")
        token = f"import time\nassert time.time() < {time.time() + 3 * 3600}"
        self.assertIn("passes at today's. Set --date", " ".join(self.serve(token, status=2).out.split()))

    def test_the_compiler_of_a_module_may_read_the_counter(self):
        self.write("fresh.py", f"text = '{time.time_ns():01200}'\n")
        done = self.gyre("run", "--seed", 1, "--json", "--", PYTHON, self.write("main.py", FRESH_IMPORT), status=0)
        self.assertEqual(json.loads(done.out.splitlines()[-1])["grade"], "exact")


if __name__ == "__main__":
    unittest.main()
