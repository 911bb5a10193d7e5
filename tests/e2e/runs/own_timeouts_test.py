#!/usr/bin/env python3
"""The first runs of a workload program: timeouts, and servers that do not start."""

import os
import unittest
import unittest.mock

from own_workloads_test import MODEL, SERVE, SERVER, OwnWorkloadTestCase


class FirstRuns(OwnWorkloadTestCase):
    def test_a_timeout_names_its_option(self):
        done = self.run_own("def invoke(self, node, op): __import__('time').sleep(9)", status=2)
        self.assertIn("--rpc-timeout", done.out + done.err)

    def test_setup_and_final_operations_have_more_time_on_a_slow_network(self):
        self.run_own("""
            final = [{"f": "list"}]
            def setup(self, node): return [ask(node, "1") for _ in range(60)]
            def invoke(self, node, op): return self.setup(node) if op["f"] == "list" else 1
            """, "--latency", 50, "--concurrency", 1, status=0)
        self.assertGreater(self.invocations()[0]["time"], 10e9)

    def test_a_server_that_rejects_root_runs_as_a_user(self):
        self.write("strict.py", SERVER.replace("data = {}", "data = {}\nassert os.getuid() != 0, 'cannot be run as root'"), 0o755)
        options = (*self.workload(MODEL), *SERVE, "--serve", "./strict.py 0.0.0.0")
        self.gyre("test", *options, "--doublecheck", status=0)
        self.gyre("replay", "--strict", status=0)
        self.assertIn("cannot be run as root", self.gyre("test", *options, "--serve-as", "root", status=1).out)
        self.write("strict.py", self.read("strict.py").replace("listener =", "sys.exit('no license')\nlistener ="), 0o755)
        self.assertRegex(self.gyre("test", *options, status=1).out, r"(?s)before\s+becoming\s+ready.*no license")

    def test_a_wrapper_gets_a_hint_about_path(self):
        os.mkdir(self.path("bin"))
        self.write("bin/own-server", SERVER, 0o755)
        self.write("start.sh", "#!/bin/sh\nexec own-server 0.0.0.0\n", 0o755)
        options = ("test", *self.workload(MODEL), *SERVE, "--serve", "./start.sh", "--nemesis", "none")
        with unittest.mock.patch.dict(os.environ, PATH=f"{self.path('bin')}:{os.environ['PATH']}"):
            done = self.gyre(*options, status=1)
            self.assertIn("--env PATH", " ".join((done.out + done.err).split()))
            self.gyre(*options, "--env", "PATH", status=0)


if __name__ == "__main__":
    unittest.main()
