#!/usr/bin/env python3
"""Scores reports without labels. Each planted bug marks the message or request at which it does its damage, in a file that
gyre does not read. A report scores if its timeline has a marked event, and at most 60 events.

With --all, it also runs the stacks of real servers. GYRE_BEFORE names another gyre, which explains the same runs.
"""

import json
import os
import random
import re
import shutil
import statistics
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "runs"))
import runs  # noqa: E402

PYTHON = "/usr/bin/python3"
MAX_EVENTS = 60
# For each program: its options, the buggy code, and the fix.
NODES = {
    "blocks": ("-w unique-ids --p-duplicate 0.05", "    free.extend(", '    blocks.count(m["first"]) > 1 or free.extend('),
    "cursor": ("-w g-set --p-loss 0.03", 'len(m["items"]))', 'len(m["items"])) if m["start"] <= cursor else cursor'),
    "deltas": ("-w g-counter --p-loss 0.03", 'last.get(m["src"]) != m["number"]', "entry not in applied"),
    "digest": ("-w g-set --p-loss 0.05", "max(elements, default=-1)", "sorted(elements)"),
    "forward": ("-w lin-kv --concurrency 2n --p-loss 0.1", ' or op["type"] != "cas"', ""),
    "outbox": ("-w broadcast", ".clear()", '.difference_update(m["messages"])'),
    "relay": ("-w broadcast --p-loss 0.05", '.pop(m["message"], None)', '[m["message"]].discard(m["src"])'),
    "root": ("-w txn-list-append", ">= version", "> version"),
    "totals": ("-w pn-counter", 'if m["version"] > known', 'if int(m["version"]) > int(known)'),
    "witness": ("-w echo --concurrency 2n", "len(rounds)", "node.sent"),
}
STACKS = {
    "bank": ("sql", "TABLE IF NOT EXISTS audit", "TEMPORARY TABLE audit"),
    "cart": ("redis", "return []", "raise"),
    "coupons": ("sql", "== 1", '== 1 or sql("SELECT customer FROM redeemed WHERE coupon = %s", coupon) == ((customer,),)'),
    "indexer": ("sql", '2", position)', '2", sql("SELECT COUNT(*) FROM search")[0][0])'),
    "invoices": ("redis", 'redis("DECRBY", "last-number", 1)', "pass"),
    "mailer": ("redis", '"LPOP", "outgoing"', '"LINDEX", "outgoing", redis("SCARD", "delivered")'),
    "seats": ("sql", 'sql("BEGIN")', 'sql("LOCK TABLES seats WRITE")'),
    "settings": ("redis", "if cache.get(name) != value", "if True"),
    "signup": ("redis", '"new"):', '"new") or True:'),
    "wallet": ("redis", 'int(redis("GET", "balance"))', 'sum(map(int, redis("HVALS", "receipts")))'),
}


def faults_of(seed):
    """Four short faults of the server. They are not gyre's own draws, so that they stay the same in each release."""
    draw = random.Random(seed)
    kinds = [({"f": "pause", "nodes": ["n1"]}, "resume"), ({"f": "start-partition", "grudge": {"n0": ["n1"]}}, "stop-partition")]
    for number in range(4):
        begin, end = draw.choice(kinds)
        at = 500 + 1200 * number + draw.randrange(300)
        yield json.dumps({"at": f"{at}ms", **begin})
        yield json.dumps({"at": f"{at + draw.choice([100, 700])}ms", "f": end})


def find_failure(name, directory, *more):
    """Runs seeds in a directory with the program until one fails, and returns gyre's output."""
    for seed in range(1, 41):
        if name in NODES:
            options = [*f"{NODES[name][0]} --node-count 3 --rate 30 --time-limit 5 --latency 10 --latency-dist exponential".split(),
                       "--bin", PYTHON, "--", "-BS", f"{directory}/{name}.py"]
        else:
            (directory / "faults.jsonl").write_text("\n".join(faults_of(seed)))
            options = ["--serve", f"{PYTHON} -B {name}.py serve", "--node", f"n1=./store.sh {STACKS[name][0]}", "--client",
                       f"{PYTHON} -B {name}.py test", *"--node-count 2 --latency 10 --time-limit 6 --faults faults.jsonl".split()]
        done = subprocess.run([runs.GYRE, "test", "--seed", str(seed), *more, *options], cwd=directory, capture_output=True, text=True, check=False)
        if done.returncode == 1:
            return done.stdout
        assert done.returncode == 0, done.stdout + done.stderr
    raise AssertionError(f"{name} never fails")


def score(gyre, directory, marks):
    """Whether the report has a marked event, and its number of events."""
    report = subprocess.run([gyre, "explain"], cwd=directory, capture_output=True, text=True, check=True).stdout
    timeline = report.split("## What happened\n")[1].split("\n\n")[0]
    events = ["".join(event.split()) for event in re.split(r"\n +\d+\.\d{6} s  ", timeline)[1:]]
    return any(all(part.replace(" ", "") in event for part in mark) for mark in marks for event in events), len(events)


class Damage(runs.RunsTestCase):
    def measure(self, folder, bugs):
        """Returns the bugs whose reports do not score."""
        versions = {gyre: {} for gyre in (os.environ.get("GYRE_BEFORE"), runs.GYRE) if gyre}
        for name, (_, bug, fix) in bugs.items():
            directory = Path(shutil.copytree(HERE / folder, self.path(name)))
            printed = find_failure(name, directory, "--keep-files")
            lines = {line for path in (directory / "store/latest/node-files").rglob("damage") for line in path.read_text().splitlines()}
            self.assertTrue(lines, printed)
            for gyre, scores in versions.items():
                scores[name] = score(gyre, directory, [json.loads(line) for line in lines])
            print(name, f"{len(lines)} marks", *(scores[name] for scores in versions.values()), flush=True)
            # As a control, the planted bug is the reason for the failure.
            program = directory / f"{name}.py"
            program.write_text(program.read_text().replace(bug, fix))
            with self.subTest(name):
                self.gyre("replay", directory / "store/latest", status=0)
        for gyre, scores in versions.items():
            lengths = [events for _, events in scores.values()]
            print(f"{gyre}: damage in {sum(has for has, _ in scores.values())} of {len(bugs)} reports; "
                  f"median {statistics.median(lengths)} events, at most {max(lengths)}")
        return {name for name, (has, events) in versions[runs.GYRE].items() if not has or events > MAX_EVENTS}

    def test_nodes(self):
        # In these two, the damage is an ordinary message that has only a digest or a sum of the values.
        self.assertLessEqual(self.measure("nodes", NODES), {"digest", "totals"})

    @runs.wide
    def test_stacks(self):
        self.assertEqual(self.measure("stacks", STACKS), set())


if __name__ == "__main__":
    unittest.main(verbosity=2)
