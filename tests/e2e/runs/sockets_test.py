#!/usr/bin/env python3
"""Sockets between nodes: they do what those between two machines do, and do it again in each run."""

import os
import re
import shutil
import time
import unittest

import runs
from golden import Message

PROBE = os.path.join(runs.HERE, "socket_probe.py")

# What differs between two network namespaces of this machine and two nodes, and why.
REASONS = {
    "all addresses of n2": "those of IPv4 come first, as many servers listen on no others",
    "tcp SO_SNDBUF": "buffers have one size, as the kernel would let them grow by its own clock",
    "tcp SO_RCVBUF": "as SO_SNDBUF",
}
# The results under gyre of the rows whose native result depends on real time.
TIMING_DEPENDENT = {
    # Linux limits the rate of ICMP errors.
    "refusals of 20 datagrams": "20",
    # Over a veth pair, the response usually arrives before connect returns.
    "connect without blocking": "('EINPROGRESS', [], [4], 0, 0)",
    "the same without blocking": "('EINPROGRESS', [], [28], 111, 103)",
}


def rows(text):
    return dict(line.split(" = ", 1) for line in text.splitlines() if " = " in line)


KEEPS_CONNECTION = """#!/usr/bin/python3
import runpy, socket, threading, time
server, kept = socket.create_server(("0.0.0.0", 7000)), []
def connect():
    while not kept:
        try:
            kept.append(socket.create_connection(("n2", 7000)))
        except OSError:
            time.sleep(0.1)
if socket.gethostname() == "n1":
    threading.Thread(target=connect, daemon=True).start()
runpy.run_path({echo!r})
"""


def orphans():
    """Connections of the machine whose programs have closed them: sockstat."""
    with open("/proc/net/sockstat", encoding="ascii") as file:
        return int(re.search(r"TCP: .*orphan (\d+)", file.read()).group(1))


class Sockets(runs.RunsTestCase):
    def probed(self, *options):
        done = self.gyre("test", "-w", "echo", "--bin", PROBE, "--nodes", "n1,n2", "--time-limit", "20", "--rate", "1",
                         "--latency", "2", "--seed", "1", *options, status=0)
        run = re.search(r"gyre replay (\S+)", done.out).group(1).replace("SCRATCH", self.scratch)
        with open(os.path.join(self.scratch, run, "node-logs/n1.log"), encoding="utf8") as log:
            text = log.read()
        self.assertIn("done\n", text, str(done))
        return done, rows(text)

    @unittest.skipUnless(shutil.which("ip", path="/usr/sbin:/usr/bin:/sbin:/bin"), "there is no ip (Debian: iproute2)")
    def test_as_between_two_machines(self):
        native = self.path("native.txt")
        run = runs.subprocess.run([*runs.OWN_NAMESPACES, PROBE, "--native", native], capture_output=True, text=True,
                                  timeout=100, check=False)
        self.assertEqual(run.returncode, 0, run.stderr)
        with open(native, encoding="utf8") as file:
            expected = rows(file.read()) | TIMING_DEPENDENT
        self.assertGreaterEqual(len(expected), 98)
        done, found = self.probed("--doublecheck")
        self.assertIn("determinism exact", done.out)
        Message("exactly-same").assert_in(done.out)
        self.assertEqual(list(found), list(expected))
        differ = {name for name in expected if found[name] != expected[name]}
        self.assertEqual(differ, set(REASONS), {name: (expected[name], found[name]) for name in differ ^ set(REASONS)})

    def test_no_connection_outlives_the_run(self):
        """The kernel of a node keeps connections that are half closed for a day."""
        echo = shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))
        node = self.write("node.py", KEEPS_CONNECTION.format(echo=echo), 0o755)
        before = orphans()
        done = self.gyre("test", "-w", "echo", "--bin", node, "--nodes", "n1,n2", "--time-limit", "2", "--seed", "1", status=0)
        self.assertRegex(done.out, r"packets +[1-9]")
        deadline = time.monotonic() + 300  # The count includes the connections of other tests.
        while orphans() > before and time.monotonic() < deadline:
            time.sleep(0.1)
        self.assertLessEqual(orphans(), before)

    def test_an_address_that_no_node_has(self):
        node = self.write("node.py", f"""#!/usr/bin/python3
import runpy, socket
try: socket.create_connection(("10.0.0.77", 80))
except OSError as error: assert error.errno == 13, error
runpy.run_path({runs.shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))!r})
""", 0o755)
        done = self.gyre("test", "-w", "echo", "--bin", node, "--node-count", "2", "--time-limit", "1", "--seed", "1", status=0)
        Message("tried-connect-node-run").assert_in(done.out)

    def test_an_answer_that_takes_long_in_real_time(self):
        # n2 computes while n1 waits for it. The kernel of n1 tries again after a second of its own clock.
        node = self.write("node.py", f"""#!/usr/bin/python3
import runpy, socket, time
if socket.gethostname() == "n1":
    time.sleep(0.1)
    try: socket.create_connection(("10.0.0.2", 81))
    except ConnectionRefusedError: pass
else:
    time.sleep(0.105)
    sum(range(60_000_000))
runpy.run_path({runs.shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))!r})
""", 0o755)
        done = self.gyre("test", "-w", "echo", "--bin", node, "--nodes", "n1,n2", "--time-limit", "1", "--latency", "10",
                         "--seed", "1", status=0)
        run = re.search(r"gyre replay (\S+)", done.out).group(1).replace("SCRATCH", self.scratch)
        packets = [line.split()[-2] for line in self.gyre("journal", run).out.splitlines() if " packet " in line]
        self.assertEqual(packets, ["syn", "refuse"])

    @runs.long
    def test_a_long_stream_keeps_its_order(self):
        # n1 sends faster than n2 takes, and is busy for 1 ms after each line that it reads.
        node = self.write("node.py", f"""#!/usr/bin/python3
import array, runpy, select, socket, sys, threading

CONTENT = array.array("I", range(3 << 20)).tobytes()
def send():
    connection, _ = server.accept()
    connection.setblocking(False)
    sent = 0
    while sent < len(CONTENT):
        select.select([], [connection], [])
        sent += connection.send(CONTENT[sent:sent + 32776])
def receive():
    connection, received = socket.create_connection(("10.0.0.1", 81)), b""
    while len(received) < len(CONTENT):
        received += connection.recv(32768)
    print("the same" if received == CONTENT else "DIFFERS", file=sys.stderr, flush=True)

if socket.gethostname() == "n1":
    server = socket.create_server(("", 81))
    threading.Thread(target=send, daemon=True).start()
else:
    threading.Timer(0.1, receive).start()
runpy.run_path({runs.shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))!r})
""", 0o755)
        for seed in range(1, 5):
            done = self.gyre("test", "-w", "echo", "--bin", node, "--nodes", "n1,n2", "--time-limit", "1", "--latency", "5",
                             "--service-time", "1", "--seed", seed, status=0)
            run = re.search(r"gyre replay (\S+)", done.out).group(1).replace("SCRATCH", self.scratch)
            with open(os.path.join(self.scratch, run, "node-logs/n2.log"), encoding="utf8") as log:
                self.assertEqual(log.read(), "the same\n", seed)

    @runs.slow
    def test_real_time_does_not_slow_a_connection_down(self):
        # The kernel lets a connection begin with one segment if it had to ask for it three times, which takes some seconds.
        node = self.write("node.py", f"""#!/usr/bin/python3
import runpy, select, socket, sys, threading, time

def take():
    while True:
        connection, _ = server.accept()
        threading.Thread(target=lambda: all(iter(lambda: len(connection.recv(1 << 20)), 0)), daemon=True).start()

if socket.gethostname() == "n1":
    time.sleep(0.1)
    epoll, sockets = select.epoll(), []
    for family, address in ((socket.AF_INET, "10.0.0.2"), (socket.AF_INET6, "fd00::2"), (socket.AF_INET6, "::ffff:10.0.0.2")):
        sockets.append(socket.socket(family))
        sockets[-1].setblocking(False)
        sockets[-1].connect_ex((address, 81))
        epoll.register(sockets[-1], select.EPOLLIN | select.EPOLLOUT | select.EPOLLET | select.EPOLLRDHUP)
    sockets.append(socket.create_connection(("10.0.0.2", 81)))
    sockets[-1].setblocking(False)
    time.sleep(0.05)
    print([event for _, event in epoll.poll()], epoll.poll(0), file=sys.stderr)
    for each in sockets:
        print(each.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), each.getpeername()[0], each.getsockname()[1], each.send(b"x" * (3 << 20)),
              file=sys.stderr, flush=True)
else:
    server = socket.create_server(("", 81), family=socket.AF_INET6, dualstack_ipv6=True)
    threading.Thread(target=take, daemon=True).start()
    time.sleep(0.1005)
    sum(range(int(sys.argv[1])))
runpy.run_path({runs.shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))!r})
""", 0o755)
        for numbers in ("1", "700000000"):
            done = self.gyre("test", "-w", "echo", "--bin", node, "--nodes", "n1,n2", "--time-limit", "1", "--latency", "10", "--seed", "1",
                             "--step-wall-limit", "100", "--", numbers, status=0)
            run = re.search(r"gyre replay (\S+)", done.out).group(1).replace("SCRATCH", self.scratch)
            with open(os.path.join(self.scratch, run, "node-logs/n1.log"), encoding="utf8") as log:
                self.assertEqual(log.read(), "[4, 4, 4] []\n0 10.0.0.2 32768 3145728\n0 fd00::2 32769 3145728\n"
                                             "0 ::ffff:10.0.0.2 32770 3145728\n0 10.0.0.2 32771 3145728\n")

    def test_the_largest_datagrams_travel_whole(self):
        # They are larger than the largest packet of eth0.
        node = self.write("node.py", f"""#!/usr/bin/python3
import runpy, socket, sys, time
content = bytes(range(1, 256)) * 257
udp = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
udp.bind(("", 81))
time.sleep(0.1)
for address, size in (("::ffff:10.0.0.2", 65507), ("fd00::2", 65527)):
    if socket.gethostname() == "n1":
        udp.sendto(content[:size], (address, 81))
        time.sleep(0.1)
    else:
        print(udp.recv(1 << 16) == content[:size], file=sys.stderr, flush=True)
runpy.run_path({runs.shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))!r})
""", 0o755)
        self.gyre("test", "-w", "echo", "--bin", node, "--nodes", "n1,n2", "--time-limit", "1", "--seed", "1", status=0)
        self.assertEqual(self.read("store/latest/node-logs/n2.log"), "True\nTrue\n")

    def test_silence_is_counted_in_virtual_time(self):
        # n1 and n2 do not hear each other from 1 s on. One connection asks for signs of life after 5 s, three times, 2 s
        # apart; one sends at 3 s and waits 4 s for an answer; one has neither.
        node = self.write("node.py", f"""#!/usr/bin/python3
import runpy, socket, sys, threading, time

def wait(name, options, sends):
    connection = socket.create_connection(("10.0.0.2", 81))
    for level, option, value in options:
        connection.setsockopt(level, option, value)
    if sends:
        time.sleep(3)
        connection.send(b"x")
    try: connection.recv(1)
    except OSError as error: print(name, type(error).__name__, round(time.monotonic() - 1000), file=sys.stderr, flush=True)

keep = [(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)] + [
    (socket.IPPROTO_TCP, getattr(socket, "TCP_KEEP" + name), value) for name, value in (("IDLE", 5), ("INTVL", 2), ("CNT", 3))]
if socket.gethostname() == "n2":
    server = socket.create_server(("", 81))
else:
    time.sleep(0.1)
    for arguments in (("silent", keep, False), ("unheard", [(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 4000)], True),
                      ("patient", [], True)):
        threading.Thread(target=wait, args=arguments, daemon=True).start()
runpy.run_path({runs.shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))!r})
""", 0o755)
        faults = self.write("faults.jsonl", '{"at": 1000000000, "f": "start-partition", "kind": "mine", '
                                            '"grudge": {"n1": ["n2"], "n2": ["n1"]}}\n')
        done = self.gyre("test", "-w", "echo", "--bin", node, "--nodes", "n1,n2", "--time-limit", "20", "--rate", "1", "--seed", "1",
                         "--faults", faults, "--doublecheck", status=0)
        Message("exactly-same").assert_in(done.out)
        run = re.search(r"gyre replay (\S+)", done.out).group(1).replace("SCRATCH", self.scratch)
        with open(os.path.join(self.scratch, run, "node-logs/n1.log"), encoding="utf8") as log:
            self.assertEqual(log.read(), "unheard TimeoutError 8\nsilent TimeoutError 11\n")


if __name__ == "__main__":
    unittest.main(verbosity=2)
