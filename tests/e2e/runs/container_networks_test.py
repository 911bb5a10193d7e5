#!/usr/bin/env python3
"""The network of a compose run: published ports, addresses and names."""

import os
import re
import subprocess
import sys
import tempfile
import unittest

import runs

sys.path.insert(0, os.path.join(runs.ROOT, "tools/containers"))
from make_image import Image, Layer, busybox, save  # noqa: E402  pylint: disable=wrong-import-position

# Busybox has no UDP server. The numbers are AF_INET and SOCK_DGRAM.
UDP_ECHO = b"""#!/usr/bin/perl
socket(S, 2, 2, 0) and bind(S, pack("S n x12", 2, 53000)) or die $!;
while ($from = recv(S, $data, 70000, 0)) { send(S, uc $data, 0, $from) }
"""
PUBLISHED = """
services:
  web:
    image: shell
    command: sh -c 'echo hello > /tmp/index.html; /udp-echo & exec httpd -f -p 0.0.0.0:80 -h /tmp'
    ports: ["8080:80", "8081:81", "32768:80", "5353:53000/udp"]
  other:
    image: shell
    command: sh -c 'sleep 1; wget -qO- http://127.0.0.1:8080/; exec sleep infinity'
"""
CLIENT = """#!/usr/bin/python3 -S
import errno, socket, sys, time

def show(*words, sep=" "):
    print(*words, sep=sep, file=sys.stderr, flush=True)

def attempt(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")

def family_of(host):
    return socket.AF_INET6 if ":" in host else socket.AF_INET

def get(host, port=8080, timeout=None):
    with socket.socket(family_of(host)) as connection:
        if host == "::1":
            connection.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        connection.settimeout(timeout)
        connection.connect((host, port))
        connection.sendall(b"GET / HTTP/1.0\\r\\n\\r\\n")
        return connection.makefile().read().split()[-1]

def echo(host, port=5353, connects=False):
    with socket.socket(family_of(host), socket.SOCK_DGRAM) as udp:
        udp.settimeout(0.5)
        if connects:
            udp.connect((host, port))
            udp.send(b"ping")
        else:
            udp.sendto(b"ping", (host, port))
        data, sender = udp.recvfrom(100)
        return f"{data.decode()} from {sender[0]} {sender[1]}"

time.sleep(1)
"""
NAMES = """
name: shop
services:
  db: {{image: shell, hostname: db1.example.test, command: [sh, -c, "{db}; exec sleep infinity"]}}
  app: {{image: shell, domainname: example.org, command: [sh, -c, "{app}; exec sleep infinity"]}}
  alone: {{image: shell, network_mode: none, command: [sh, -c, "{alone}; exec sleep infinity"]}}
networks: {{default: {{enable_ipv6: {ipv6}}}}}
"""
FIND = "for n in {}; do echo $$n $$(nslookup $$n | sed -n 's/^Address: //p'); done"


def perl():
    libraries = re.findall(r"/\S+", subprocess.run(["ldd", "/usr/bin/perl"], capture_output=True, text=True, check=True).stdout)
    files = {"/udp-echo": UDP_ECHO}
    for path in ("/usr/bin/perl", *libraries):
        with open(path, "rb") as file:
            files[path] = file.read()
    return Layer(files)


class ContainerNetworks(runs.RunsTestCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.env = dict(os.environ, GYRE_IMAGES=os.path.join(directory, "images"))
        archive = os.path.join(directory, "shell.tar")
        save(archive, Image("shell:latest", [busybox(), perl()], {}))
        subprocess.run([runs.GYRE, "images", "add", archive], env=cls.env, capture_output=True, check=True)

    def compose(self, text, *words):
        self.write("compose.yaml", text)
        done = self.gyre("test", "--compose", "compose.yaml", "--seed", 1, "--doublecheck", *words, status=0, env=self.env)
        self.assertIn("determinism exact", done.out)

    def log(self, node):
        return self.read(f"store/latest/node-logs/{node}.log")

    def client(self, program, *words):
        self.compose(PUBLISHED, "--client", "test=" + self.write("client.py", CLIENT + program, 0o755), "--time-limit", 8, *words)
        return self.log("test").splitlines()

    def test_the_host_reaches_published_ports(self):
        seen = self.client("""
show(*(get(host) for host in ("127.0.0.1", "::1", "::ffff:127.0.0.1", "0.0.0.0", "localhost")), get("127.0.0.1", timeout=1))
show(*(attempt(get, "127.0.0.1", port) for port in (8081, 80, 5353)))
show(echo("127.0.0.1"), echo("::1"), echo("127.0.0.1", connects=True), attempt(echo, "127.0.0.1", 8080, True), sep="\\n")
show(attempt(socket.create_server, ("127.0.0.1", 8080)), get("127.0.0.1", 32768))
for host in ("127.0.0.1", "::1", "::ffff:127.0.0.1", "web"):
    connection = socket.create_connection((host, 80 if host == "web" else 8080))
    show(connection.getsockname()[0][:7], *connection.getpeername()[:2])
""")
        self.assertEqual(seen, ["hello hello hello hello hello hello", "ECONNREFUSED ECONNREFUSED ECONNREFUSED",
                                "PING from 127.0.0.1 5353", "PING from ::1 5353", "PING from 127.0.0.1 5353", "ECONNREFUSED",
                                "EADDRINUSE hello", "127.0.0 127.0.0.1 8080", "::1 ::1 8080", "::ffff: ::ffff:127.0.0.1 8080",
                                "10.0.0. 10.0.0.1 80"])
        self.assertIn("Connection refused", self.log("other"))  # a container's localhost is its own
        journal = self.gyre("journal").out
        self.assertRegex(journal, r"test:32769 > web:80 +syn")
        self.assertRegex(journal, r"web:53000 > test:\d+ +datagram")

    def test_faults_reach_published_ports(self):
        faults = self.write("faults.jsonl", '{"at": "1.5s", "f": "pause", "nodes": ["web"]}\n{"at": "3.5s", "f": "resume"}\n'
                                            '{"at": "4s", "f": "kill", "nodes": ["web"]}\n{"at": "5.5s", "f": "start", "files": "kept"}\n')
        seen = self.client("""
for pause in (0, 1, 1.5, 1.5):
    time.sleep(pause)
    show(attempt(get, "::1", 8080, 0.5), attempt(echo, "127.0.0.1"))
""", "--faults", faults)
        working = "hello PING from 127.0.0.1 5353"
        self.assertEqual(seen, [working, "timeout timeout", "ECONNREFUSED timeout", working])

    def test_names_and_one_address_as_under_docker(self):
        own = "hostname; hostname -f; tail -1 /etc/hosts | cut -f1; ip -o addr | awk '{print $$2, $$4}'"
        db = own + "; " + FIND.format("db1")
        app = "hostname -f; cat /proc/sys/kernel/domainname; " + FIND.format("db shop-db-1 db.shop_default db1.example.test db1 alone")
        alone = "ip -o link | wc -l; nc 10.0.0.3 80; nc db 80; httpd -p 80; nc localhost 80 -e true && echo loopback"
        self.compose(NAMES.format(db=db, app=app, alone=alone, ipv6="false"), "--time-limit", 1)
        addresses = self.log("db").splitlines()
        address = addresses[2]
        self.assertEqual(addresses, ["db1.example.test", "db1.example.test", address, "lo 127.0.0.1/8", "lo ::1/128",
                                     f"eth0 {address}/24", f"db1 {address}"])
        self.assertEqual(self.log("app").splitlines(), ["app.example.org", "example.org", f"db {address}", f"shop-db-1 {address}",
                                                        f"db.shop_default {address}", f"db1.example.test {address}", "db1", "alone"])
        self.assertEqual(self.log("alone").splitlines(), ["1", "nc: can't connect to remote host (10.0.0.3): Network is unreachable",
                                                          "nc: bad address 'db'", "loopback"])

    def test_ipv6_where_a_network_enables_it(self):
        app = FIND.format("db") + "; sleep 0.5; wget -qO- http://[$$(nslookup -type=aaaa db | sed -n 's/^Address: //p')]/"
        self.compose(NAMES.format(db="echo hello > /tmp/index.html; httpd -h /tmp", app=app, alone="true", ipv6="true"), "--time-limit", 2)
        self.assertRegex(self.log("app"), r"^db 10\.0\.0\.(\d) fd00::\1\nhello\n$")

    def test_nobody_reaches_an_isolated_container(self):
        app = "sleep 0.5; for n in 1 2 3; do wget -qO- http://10.0.0.$$n/ 2> /dev/null; done"
        serve = "hostname > /tmp/index.html; httpd -h /tmp"
        self.compose(NAMES.format(db=serve, app=app, alone=serve, ipv6="false"), "--time-limit", 2)
        self.assertEqual(self.log("app"), "db1.example.test\n")


if __name__ == "__main__":
    unittest.main(verbosity=2)
