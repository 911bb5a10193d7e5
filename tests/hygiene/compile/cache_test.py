#!/usr/bin/env python3
"""A second checkout takes a unit from ccache, and a changed precompiled header makes it compile again."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
# The real build's rules for precompiled headers, with a header that compiles quickly.
REAL = (ROOT / "meson.build").read_text()
PROJECT = (REAL[:REAL.index("absl = [")] + "has_system_absl = true\n"
           + REAL[REAL.index("# Each target takes"):REAL.index("# One target a folder")]
           + "executable('answer', 'answer.cc', 'other.cc', kwargs: hot_code)\n")
FILES = {"meson.build": PROJECT, "answer.cc": '#include "answer.h"\nint main() { return kAnswer; }\n', "other.cc": "",
         "answer.h": "#pragma once\nconstexpr int kAnswer = 42;\n", "sim/base/precompiled.h": '#include "answer.h"\n',
         "sim/host/precompiled.h": "", "tools/run/precompiled.h": "", "tests/programs/guests/guests.h": "",
         "tests/programs/guests/threaded_guests.h": ""}


class Cache(unittest.TestCase):
    def build(self, checkout, compiler, **changes):
        """The program's exit status, and the number of cache misses."""
        for name, text in {**FILES, **changes}.items():
            (checkout / name).parent.mkdir(parents=True, exist_ok=True)
            (checkout / name).write_text(text)
        shutil.copy(ROOT / "meson_options.txt", checkout)
        shutil.copytree(ROOT / "tools/compile", checkout / "tools/compile")
        env = {"PATH": os.environ["PATH"], "CCACHE_DIR": os.fspath(self.cache), "CXX": f"ccache {compiler}"}
        done = subprocess.run("ccache -z && meson setup build && ccache -z && ninja -C build && ccache --print-stats", shell=True,
                              cwd=checkout, env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("\ncould_not_use_precompiled_header\t0\n", done.stdout)
        misses = int(done.stdout.partition("\ncache_miss\t")[2].split()[0])
        return subprocess.run([checkout / "build/answer"], check=False).returncode, misses

    def test_checkouts_share_the_cache(self):
        for compiler, cached in ("clang++-22", 1), ("g++", 2):
            with self.subTest(compiler), tempfile.TemporaryDirectory() as scratch:
                self.cache = Path(scratch, "cache")
                self.assertEqual(self.build(Path(scratch, "first"), compiler), (42, cached))
                self.assertEqual(self.build(Path(scratch, "a/second"), compiler), (42, 0))
                changed = {"answer.h": FILES["answer.h"].replace("42", "43")}
                self.assertEqual(self.build(Path(scratch, "third"), compiler, **changed), (43, cached))

    def test_only_a_comment_of_a_header_changes(self):
        with tempfile.TemporaryDirectory() as scratch:
            self.cache = Path(scratch, "cache")
            self.build(Path(scratch, "first"), "g++")
            changed = {"answer.h": FILES["answer.h"].replace(";", ";  // new"), "other.cc": "int other;\n"}
            self.assertEqual(self.build(Path(scratch, "second"), "g++", **changed)[0], 42)

    def test_a_header_is_replaced_by_an_older_file(self):
        for compiler in "clang++-22", "g++":
            with self.subTest(compiler), tempfile.TemporaryDirectory() as scratch:
                self.cache, checkout = Path(scratch, "cache"), Path(scratch, "checkout")
                self.build(checkout, compiler)
                env = {"PATH": os.environ["PATH"], "CCACHE_DIR": os.fspath(self.cache)}
                program = checkout / "build/answer"
                built = program.stat().st_mtime_ns
                subprocess.run(["ninja", "-C", checkout / "build"], env=env, check=True)
                self.assertEqual(program.stat().st_mtime_ns, built)
                (checkout / "answer.h").write_text(FILES["answer.h"].replace("42", "43"))
                os.utime(checkout / "answer.h", (1e9, 1e9))
                subprocess.run(["ninja", "-C", checkout / "build"], env=env, check=True)
                self.assertEqual(subprocess.run([program], check=False).returncode, 43)


if __name__ == "__main__":
    unittest.main()
