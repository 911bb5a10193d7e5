#!/usr/bin/env python3
"""`gyre doc` explains each kind of anomaly that a checker can report, and nothing else that is none.

usage: anomalies_test.py GYRE SOURCE
"""

import glob
import os
import re
import subprocess
import sys
import unittest

SOURCE = sys.argv.pop()
GYRE = sys.argv.pop()

# How the checkers name the kind of an anomaly.
NAMED = re.compile(r"""
    (?: \b(?:Report|Tell|TellDirtyRead|findings_?->Add)\(      # Report("old-token", ...)
      | (?:\breturn|anomalies\.push_back\(|=)\s*\{\s*          # return {"stale", ...
      | \.kind\s*=\s*                                          # anomaly.kind = "nonlinearizable"
      | \bk(?:Kind|Empty\w*Graph)\[\]\s*=\s* )                 # constexpr char kKind[] = "internal"
    "([\w-]+)" """, re.X)
ONE_OF_TWO = re.compile(r'return \{[^{};"]*\? "([\w-]+)" : "([\w-]+)",')  # return {lost ? "lost" : "unexpected", ...
# Tables of kinds: the file, and the lines from the first text to the second.
TABLES = [
    ("checkers/kafka/results.cc", '    "duplicate", ', "};"),
    ("checkers/pn_counter.cc", "return Anomaly{", ","),
    ("checkers/serial/trial_check.cc", "const char* kind =", ";"),
    ("checkers/serial/trial_check.cc", "HasFailedStep)) kind =", ";"),
    ("checkers/transactions/cycle_search.cc", '    {"G-single-item",', "};"),
    ("checkers/transactions/register_saturation.cc", "kRelationKinds[] =", "};"),
    ("checkers/transactions/weak_isolation.cc", "kCycleKinds[] =", "};"),
    ("tools/run/figures.h", "kLimitExceeded[] =", ";"),
    ("tools/run/properties.h", "kEventsNotChecked[] =", ";"),
    ("workloads/program_check.cc", "return Anomaly{", ";"),
]


def read(path):
    with open(os.path.join(SOURCE, path), encoding="utf-8") as file:
        return file.read()


def within_kafka(path):
    return path.startswith("checkers/kafka/")  # Other checkers know these names, and report none of them.


def reported_kinds():
    kinds = set()
    for path in glob.glob("checkers/**/*.cc", root_dir=SOURCE, recursive=True):
        text = read(path)
        kinds.update(NAMED.findall(text) + [kind for pair in ONE_OF_TWO.findall(text) for kind in pair])
        kinds.update(re.findall(r'"([\w-]+-cycle-exists)"', text) if within_kafka(path) else [])
    for path, begin, end in TABLES:
        text = read(path)
        kinds.update(re.findall(r'"([\w.-]+)"', text[text.index(begin):text.index(end, text.index(begin))]))
    return kinds


def doc(word):
    return subprocess.run([GYRE, "doc", word], capture_output=True, text=True, check=False)


class Anomalies(unittest.TestCase):
    def test_each_kind_is_explained(self):
        kinds = reported_kinds()
        self.assertGreater(len(kinds), 55)
        # Those that the zoo convicts its wrong nodes of are among them, so this test sees how kinds are named.
        convicted = set()
        for row in re.findall(r"^bug\t.*", read("tests/bench/zoo.tsv"), re.M):
            convicted.update(row.split("\t")[3].split("|"))
        findings = {"bad-line", "partial-line", "setup-failed", "signal", "unknown-destination", "wrong-reply",
                    "missing-micro-op", "wrong-micro-op"}  # Not of checkers: their texts say what to do.
        self.assertEqual(convicted - kinds - findings, set())
        for kind in sorted(kinds):
            with self.subTest(kind):
                done = doc(kind)
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertRegex(done.stdout, r"(?s)\A## [\w-]+\n\n\S.*\n\n    \S.*\n\n\S.*\n\Z")  # Words, a picture, words.

    def test_each_chapter_is_of_a_kind(self):
        kinds = {re.sub(r"(-item)?(-process|-realtime)?$|^.*(?=cycle-exists$)", "", kind) for kind in reported_kinds()}
        chapters = set(re.findall(r"^## (.*)", read("docs/reference/anomalies.md"), re.M))
        self.assertEqual(chapters - kinds, set())

    def test_findings_are_explained(self):
        malformed = read("docs/reference/protocol.md").split("\n## Malformed replies\n")[1].split("\n## ")[0]
        kinds = set(re.findall(r"`([a-z0-9]+-[a-z-]+)`(?=,| \|)", malformed))
        self.assertIn("null-list", kinds)
        for path in glob.glob("sim/host/**/*.cc", root_dir=SOURCE, recursive=True):
            kinds.update(re.findall(r'node_?\.Find(?:Leak)?\("([\w-]+)", ', read(path)))
        self.assertEqual([kind for kind in kinds if not doc(kind).stdout.startswith(f"## {kind}\n")], [])

    def test_faults_and_files(self):
        self.assertIn('"f": "start-partition"', doc("partition").stdout)
        self.assertRegex(doc("power").stdout, r"(?s)\A## power\n.*\n## --nemesis power\n")  # a finding too
        self.assertIn("| `manifest` |", doc("run.json").stdout)

    def test_other_words(self):
        self.assertIn("| 22 | precondition-failed | yes |", doc("errors").stdout)
        self.assertIn("`lin-kv`", doc("services").stdout)
        self.assertEqual(doc("G-singel").stderr, "gyre: Unknown topic 'G-singel'; did you mean G-single?\n")

    @unittest.skipIf(doc("manual").returncode, "the build directory is outside the checkout")
    def test_pages(self):
        for word, page in [("limits", "limits.md"), ("gyre.toml", "reference/gyre-toml.md"),
                           ("Glossary", "concepts/glossary.md"), ("reference/docker.md", "reference/docker.md"),
                           ("internals", "internals/README.md")]:
            with self.subTest(word):
                self.assertEqual(doc(word).stdout, read(f"docs/{page}"))
        self.assertNotIn("<!--", doc("getting-started").stdout)
        for word in "compose", "docker":  # A guide and a finding have these names too.
            self.assertTrue(doc(word).stdout.endswith(f"gyre doc reference/{word}\n"), word)
        self.assertIn("faults?", doc("fautls").stderr)
        for word in "", "../README", "guides":
            self.assertEqual(doc(word).returncode, 254, word)


if __name__ == "__main__":
    unittest.main(verbosity=2)
