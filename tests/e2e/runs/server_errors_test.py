#!/usr/bin/env python3
"""How gyre names the errors and the crashes of a plain server."""

import json
import unittest

import own_workloads_test


class Names(own_workloads_test.OwnWorkloadTestCase):
    def test_an_error_is_not_named_by_a_suppressed_context(self):
        self.run_own("def invoke(self, node, op): return __import__('json').loads('none')", status=2)
        self.assertIn("JSONDecodeError", json.dumps(self.history()[1]))

    def test_a_crash_is_named_by_its_assertion_without_colors(self):
        begin, frame, end = "=== ASSERTION FAILED ===\n\x1b[31m==> queue.c:42\x1b[0m is full\n", "server(+0x10)\n", "\x1b[2mReport this."
        crash = f"print({begin!r} + {frame!r} * 200 + {end!r}, flush=True) or os.abort()"
        done = self.run_own(f"def invoke(self, node, op): socket.create_connection((node, 80)).sendall({crash.encode()!r})", "--json", status=1)
        self.assertEqual(done.json()["site"], "signal 6 (SIGABRT): ==> queue.c:# is full")
        self.assertNotIn("x1b", done.out + self.gyre("explain").out)


if __name__ == "__main__":
    unittest.main()
