#!/usr/bin/env python3
"""The fields of run.json and of seed files change only together with their format number. --write pins a new format."""

import json
import re
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PINNED = Path(__file__).with_name("fields.txt")
WRITE = "--write" in sys.argv
WRITERS = ["run/config_fields.cc", "run/container_json.cc", "run/failure.cc", "run/node_json.cc", "run/script_json.cc",
           "run/summary.cc", "store/run_record.cc", "store/saved_failure.cc", "store/seed_file.cc"]
FIELD = re.compile(r'(?:visit\(|Set\(|\{|\.name = )"([\w-]+)",')


def fields():
    # The unit tests keep this file equal to what gyre writes. It has every option.
    names = set(json.loads((ROOT / "tests/e2e/golden/run.json").read_text())["config"])
    for writer in WRITERS:
        names.update(FIELD.findall((ROOT / "tools" / writer).read_text()))
    return names


class Fields(unittest.TestCase):
    def test_a_new_field_raises_the_format(self):
        number = re.search(r"kStoreFormat = (\d+)", (ROOT / "tools/store/migrate.h").read_text())[1]
        if WRITE and not (PINNED.exists() and PINNED.read_text().split()[0] == number):
            PINNED.write_text("\n".join([number, *sorted(fields())]) + "\n")
        pinned, *names = PINNED.read_text().split()
        self.assertEqual(pinned, number, "kStoreFormat was raised: run tests/e2e/stored/fields_test.py --write")
        self.assertEqual(set(names), fields(), "raise the format, as docs/internals/extending.md describes")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
