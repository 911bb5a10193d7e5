#!/usr/bin/env python3
"""The analyzer detects planted bugs, and the cache hides no finding."""

import contextlib
import io
import shutil
import tempfile
import unittest
from pathlib import Path

import clang_tidy

CLEAN = '#include "probe.h"\nint Probe() {\n  int value = 1;\n  return *Place(&value);\n}\n'
HEADER = "#pragma once\ninline int* Place(int* place) { return place; }\n"
PLANTED = {
    "core.NullDereference": "int Probe(bool flag) {\n  int value = 1;\n  int* place = nullptr;\n"
                            "  if (flag) place = &value;\n  return *place;\n}\n",
    "cplusplus.NewDelete": "int Probe() {\n  int* place = new int(1);\n  delete place;\n  return *place;\n}\n",
    "cplusplus.InnerPointer": '#include <string>\nchar Probe(std::string text) {\n  const char* first = text.c_str();\n'
                              '  text += "more";\n  return *first;\n}\n',
}


class ClangTidy(unittest.TestCase):
    def setUp(self):
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def lint(self, source, header=HEADER):
        """Lints in a new checkout, with the same cache."""
        root = Path(tempfile.mkdtemp(dir=self.scratch))
        shutil.copy(Path(__file__).resolve().parents[3] / ".clang-tidy", root)
        (root / "probe.cc").write_text(source)
        (root / "probe.h").write_text(header)
        with contextlib.redirect_stdout(io.StringIO()) as output:
            return clang_tidy.run(root, self.scratch / "cache", ["probe.cc"]), output.getvalue()

    def test_planted_bugs_fail_every_time(self):
        for check, source in 2 * list(PLANTED.items()):
            with self.subTest(check):
                passed, output = self.lint(source)
                self.assertFalse(passed)
                self.assertIn(f"clang-analyzer-{check}", output)

    def test_only_unchanged_inputs_are_skipped(self):
        self.assertEqual([self.lint(CLEAN), self.lint(CLEAN)],
                         [(True, f"lint: clang-tidy: {count} of 1 units have passed before\n") for count in (0, 1)])
        passed, output = self.lint(CLEAN, HEADER.replace("return place", "delete place; return place"))
        self.assertFalse(passed, output)

    def test_a_precompiled_header_hides_no_finding(self):
        def lint(header, *files):
            root = Path(tempfile.mkdtemp(dir=self.scratch))
            shutil.copy(Path(__file__).resolve().parents[3] / ".clang-tidy", root)
            (root / "sim/base").mkdir(parents=True)
            for name, text in {"meson.build": "library(kwargs: hot_code)", "probe.cc": CLEAN, "probe.h": header,
                               "precompiled.h": '#include "probe.h"\n'}.items():
                (root / "sim/base" / name).write_text(text)
            self.assertEqual(clang_tidy.headers_for(root, "sim/base/probe.cc"), ["sim/base/precompiled.h"])
            with contextlib.redirect_stdout(io.StringIO()) as output:
                clang_tidy.run(root, self.scratch / "cache", [f"sim/base/{name}" for name in files])
            return output.getvalue()

        self.assertEqual([lint(HEADER, "probe.cc"), lint(HEADER, "probe.cc")],
                         [f"lint: clang-tidy: {count} of 1 units have passed before\n" for count in (0, 1)])
        self.assertIn("cplusplus.NewDelete", lint(HEADER.replace("return place", "delete place; return place"), "probe.cc"))
        self.assertIn("bugprone-macro-parentheses", lint(HEADER + "#define TWICE(x) x * 2\n", "probe.cc", "probe.h"))


if __name__ == "__main__":
    unittest.main()
