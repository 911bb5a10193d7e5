#!/usr/bin/env python3
"""The matcher, the rewriting of entries, and that the catalogs and the tests agree."""

import os
import re
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import golden
from rewrite import Observation, rewrite

REPORT = """Run it again: gyre test --seed 7

INVALID  broadcast

Element 39 was acknowledged by n2, but a read at n1 did not return it 12 s
later. The message to n1 was dropped at 1.250s.
Hint: nodes do not inherit environment variables. Pass --env DB_URL to set one.
Results: /tmp/runs-test-x1/store
"""


class Matching(unittest.TestCase):
    def test_rows(self):
        for entry, output, whole, expected in [
                ("a b", "a\n   b\n", True, True), ("a b", "ab", True, False), ("a b", "a b c", True, False),
                ("a b", "x a b c", False, True), ("2 seeds", "12 seeds", False, False),
                ("at {{#}}s in {{path}}", "at 1.5s in a.b", True, True), ("in {{path}}", "in axb", True, False),
                ("{{^}}b{{$}}", "a\n  b\nc", False, True), ("{{^}}b", "a b", False, False),
                ("a{{.*}}z", "a b\nc z", True, True), (r'{"a":{"n":{{\d{2}}}', '{"a":{"n":12', True, True)]:
            with self.subTest(entry=entry, output=output):
                self.assertEqual(golden.matches(entry, {"path": "a.b"}, output, whole), expected)

    def test_a_catalog_reads_back(self):
        entries = {"one": "a: b", "two": "first\n\n  third\nfourth: x"}
        with tempfile.NamedTemporaryFile() as file:
            golden.write_catalog(Path(file.name), entries)
            self.assertEqual(golden.read_catalog(Path(file.name)), entries)

    def test_an_update_logs_positive_checks_only(self):
        with mock.patch.object(golden, "all_entries", lambda: {"x": "old"}), tempfile.TemporaryDirectory() as directory:
            message = golden.Message("x")
            with mock.patch.dict(os.environ, {golden.LOG_VARIABLE: ""}):
                self.assertNotEqual(["new"], [message])
                self.assertRaises(AssertionError, message.assert_in, "new")
                self.assertRaises(AssertionError, message.assert_not_in, "an old text")
            with mock.patch.dict(os.environ, {golden.LOG_VARIABLE: directory}):
                message.assert_in("new")
                message.assert_not_in("other")
            self.assertEqual([path.read_text() for path in Path(directory).iterdir()], ["70617274 78 6e6577\n"])


class Rewriting(unittest.TestCase):
    def test_an_excerpt_follows_its_sentence(self):
        for old, new in [
                ("Hint: nodes", "Hint: nodes"),
                ("nodes do not get your variables: --env {{name}} passes this one on.",
                 "Hint: nodes do not inherit environment variables. Pass --env {{name}} to set one."),
                ("Element 39 was stored at n2. {{#}} s later, n1 answered without it.",
                 "Element 39 was acknowledged by n{{#}}, but a read at n{{#}} did not return it {{#}} s\nlater."),
                ("A message was lost", "The message to n{{#}} was dropped at {{#}}s."),
                ("{{^}}All results are in{{$}}", r"{{^}}Results: {{\S+}}{{$}}")]:
            with self.subTest(old):
                self.assertEqual(rewrite(old, [Observation("part", REPORT, {"name": "DB_URL"})]), new)

    def test_a_whole_message_keeps_its_numbers_and_placeholders(self):
        seen = Observation("c++ whole", "/a/b:3: bad value\n", {"path": "/a/b"})
        self.assertEqual(rewrite("{{path}} is wrong", [seen]), "{{path}}:3: bad value")

    def test_checks_with_different_output_keep_the_common_part(self):
        seen = [Observation("part", f"The seed is {verdict} as recorded.", {}) for verdict in ("valid", "lost")]
        self.assertEqual(rewrite("seed as expected", seen), "The seed is{{.*}}as recorded.")

    def test_missing_or_conflicting_output_is_reported(self):
        self.assertIsNone(rewrite("old", [Observation("whole", "", {})]))
        self.assertIsNone(rewrite("old", [Observation("c++ whole", text, {}) for text in ("one", "two")]))


class Catalogs(unittest.TestCase):
    def test_each_entry_is_defined_once_and_asserted(self):
        tests = golden.CATALOGS.parents[2]
        sources = [path.read_text(encoding="utf-8", errors="replace") for pattern in ("*/*/*.py", "*/*/*.cc", "*/*/*/*_test.cc")
                   for path in tests.glob(pattern) if path.parent != golden.CATALOGS.parent]
        uses = [use for source in sources for use in re.findall(
            r'(?:["\']@|\bMessage\(")([a-z][a-z0-9-]+)["\'](?:[^()\n]*\)\.(assert_not_in|is_in))?', source)]
        defined = [name for path in golden.CATALOGS.glob("*.txt")
                   for name in re.findall(r"^([^\s:]+):", path.read_text(encoding="utf-8", errors="replace"), re.M)]
        self.assertEqual([name for name in set(defined) if defined.count(name) > 1], [])
        self.assertEqual({name for name, _ in uses} - set(defined), set(), "not in tests/e2e/golden/messages")
        self.assertEqual(set(defined) - {name for name, negative in uses if not negative}, set(), "no test asserts these")


if __name__ == "__main__":
    unittest.main()
