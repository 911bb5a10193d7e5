#!/usr/bin/env python3
"""What a node may not do: each limit and each refused call is told by name, and what leaks, with its place."""

import itertools
import os
import shutil
import socket
import tempfile
import threading
import unittest

import runs
from golden import Message

# A node that first does what `before` says, in Python.
NODE = """#!/usr/bin/python3
import ctypes, os, runpy, socket, sys
call = ctypes.CDLL(None, use_errno=True).syscall
{before}
runpy.run_path({echo!r})
"""


class Limits(runs.RunsTestCase):
    def told(self, before, *options, status=0):
        # Beside the node: what lies elsewhere in /tmp is not there for it.
        echo = shutil.copy(runs.node("python/echo.py"), self.path("echo.py"))
        node = self.write("node.py", NODE.format(before=before, echo=echo), 0o755)
        return self.gyre("test", "-w", "echo", "--seed", "1", "--nodes", "n1", "--time-limit", "1", "--bin", node, *options,
                         status=status)

    @runs.long
    def test_refused_calls(self):
        for name, number in [("bpf", 321), ("keyctl", 250), ("mount", 165), ("ptrace", 101), ("setns", 308),
                             ("unshare", 272)]:
            with self.subTest(name):
                done = self.told(f"assert call({number}, 0, 0, 0, 0, 0) == -1 and ctypes.get_errno() == 1", "--doublecheck")
                Message("called-refused-eperm-would", name=name).assert_in(done.out)
                self.assertIn("determinism exact", done.out)

    def test_a_leak_is_told_with_its_place(self):
        done = self.told("name = b'/proc/buddyinfo'; call(257, -100, ctypes.c_char_p(name), 0, 0)")
        self.assertIn("determinism leaky", done.out)
        Message("first-leak-node-opened").assert_in(done.out)

    def test_memory(self):
        hungry = "try:\n    bytearray(500 << 20)\n    sys.exit(7)\nexcept MemoryError:\n    pass"
        done = self.told(hungry, "--max-memory", "300", "--doublecheck")
        Message("refused-memory-each-processes").assert_in(done.out)
        self.assertIn("determinism exact", done.out)
        Message("refused-memory-each-processes").assert_not_in(
            self.told("bytearray(200 << 20)", "--max-memory", "300").out)
        Message("reproduced-digest").assert_in(self.gyre("replay", "store/latest", "--strict", status=0).out)

    def test_threads_and_files(self):
        done = self.told("pids = [os.fork() for _ in range(2)]", "--max-threads", "3", status=1)
        Message("threads-processes").assert_in(done.out)
        full = ("try:\n    open('/tmp/big', 'wb').write(bytes(3 << 20))\n    sys.exit(7)\n"
                "except OSError as error:\n    assert error.errno == 28")
        self.told(full, "--max-files", "2")

    def test_network(self):
        with socket.create_server(("127.0.0.1", 0)) as server, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as route:
            # An address of this machine that is not the loopback's.
            route.connect(("192.0.2.1", 9))
            here = route.getsockname()[0]
            if here.startswith("127."):
                self.skipTest("this machine has no address of its own")
            port = server.getsockname()[1]
            server.close()
            with socket.create_server((here, port)) as outside:
                threading.Thread(target=self.greet, args=[outside], daemon=True).start()
                asks = f"s = socket.create_connection(({here!r}, {port}), 5)\n"
                refused = self.told("try:\n    " + asks + "    sys.exit(7)\nexcept PermissionError:\n    pass")
                Message("tried-connect-allow-network-lets", here=here, port=port).assert_in(refused.out)
                self.assertIn("determinism exact", refused.out)
                let = self.told(asks + "assert s.recv(5) == b'hello'", "--allow-network")
                Message("first-leak-connect-allow-network", here=here, port=port).assert_in(let.out)

    def test_what_is_let_out_is_leaky_by_whatever_call(self):
        for send in ("s.sendto(b'x', a)", "s.sendmsg([b'x'], [], 0, a)", "s.connect(a)", "s.bind(a)"):
            with self.subTest(send):
                # The machine's services listen on its loopback addresses, too.
                before = f"s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM); a = ('127.0.0.1', 9999); {send}"
                Message("first-leak-allow-network").assert_in(self.told(before, "--allow-network").out)

    def test_services_of_the_machine_are_not_there(self):
        elsewhere = tempfile.mkdtemp(dir=os.path.expanduser("~"))  # and not below /tmp, which is private
        self.addCleanup(shutil.rmtree, elsewhere)
        for directory, call, kind in itertools.product((self.scratch, elsewhere), ("connect", "sendto"),
                                                       (socket.SOCK_STREAM, socket.SOCK_DGRAM)):
            if call == "sendto" and kind == socket.SOCK_STREAM:
                continue
            with self.subTest((directory, call, kind)), socket.socket(socket.AF_UNIX, kind) as service:
                path = os.path.join(directory, f"{call}{int(kind)}")
                service.bind(path)
                if kind == socket.SOCK_STREAM:
                    service.listen()
                arguments = f"b'x', {path!r}" if call == "sendto" else repr(path)
                done = self.told(f"try:\n    socket.socket(socket.AF_UNIX, {int(kind)}).{call}({arguments})\n    sys.exit(7)\n"
                                 "except (ConnectionRefusedError, FileNotFoundError):\n    pass")
                self.assertIn("determinism exact", done.out)

    @staticmethod
    def greet(server):
        with server.accept()[0] as connection:
            connection.sendall(b"hello")

    def test_doublecheck_names_the_first_call_that_differs(self):
        path = self.changing_file()
        done = self.told(f"for _ in range(int(open({path!r}).read())): os.stat('/')", "--doublecheck", "--", path, status=3)
        Message("first-node-whose-system").assert_in(done.out)

    def test_replay_names_the_first_call_that_differs(self):
        # The time of a file that was not opened is in no manifest.
        path = self.changing_file()
        os.utime(path, (3, 3))
        self.told(f"[os.stat('/') for _ in range(int(os.stat({path!r}).st_mtime))]; os.getrandom(4)", "--json", "--", path)
        Message("reproduced-digest-4").assert_in(self.gyre("replay", "store/latest", "--strict", status=0).out)
        os.utime(path, (2, 2))
        for option, status in ((), 0), (("--strict",), 3):
            done = self.gyre("replay", "store/latest", *option, status=status)
            Message("reproduced-other-system-calls").assert_in(done.out)


if __name__ == "__main__":
    unittest.main(verbosity=2)
