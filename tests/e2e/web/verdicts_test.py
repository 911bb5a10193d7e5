#!/usr/bin/env python3
"""The page in a real browser: it reports a pass only where the terminal does, and it lists obligations."""

import json
import shlex
import subprocess
import time
import unittest
from pathlib import Path

from browser import Browser
from serving import GYRE, ServeTestCase, make_run

NODE = """#!/usr/bin/python3 -BS
import json, os, sys
is_unlucky = os.urandom(1)[0] < 100
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": "init_ok"} if body["type"] == "init" else %s
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": "n0", "dest": message["src"], "body": reply}), flush=True)
"""
CORRECT = '{"type": "generate_ok", "id": os.urandom(8).hex()}'
FLAKY = '{"type": "generate_ok", "id": "" if is_unlucky else os.urandom(8).hex()}'
UNAVAILABLE = '{"type": "error", "code": 11}'
OBLIGATIONS = [{"name": "history", "state": "met", "evidence": "The checker ran.", "subject": ""},
               {"name": "label", "state": "unchecked", "evidence": "No seed had <b>it</b>.", "subject": "retry"}]
ROWS = ["unchecked label retry No seed had <b>it</b>.", "met history The checker ran."]


class Verdicts(ServeTestCase):
    browser: Browser

    @classmethod
    def setUpClass(cls) -> None:
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.stop)

    def setUp(self) -> None:
        super().setUp()
        self.node = Path(self.scratch, "node")
        self.test = ["-w", "unique-ids", "--bin", "./node", "--node-count", "1", "--time-limit", "1"]
        Path(self.store).mkdir()

    def tearDown(self) -> None:
        self.assertEqual(self.browser.complaints(), [])

    def build(self, reply: str) -> None:
        self.node.write_text(NODE % reply)
        self.node.chmod(0o755)

    def gyre(self, *words: str) -> int:
        time.sleep(1)  # the names of sweeps are ordered by their second
        return subprocess.run([GYRE, *words], cwd=self.scratch, capture_output=True, timeout=120,
                              check=False).returncode

    def sweep(self, reply: str, seeds: str) -> int:
        self.build(reply)
        return self.gyre("sweep", *self.test, "--fixed", "--jobs", "1", "--seeds", seeds)

    def text_at(self, place: str, selector: str) -> str:
        """Opens a page of a new server, which has read no older state of the store."""
        self.browser.open(self.serve().address + place)
        return self.text(selector)

    def text(self, selector: str) -> str:
        self.browser.wait("document.querySelector(arguments[0])?.innerText", selector)
        return str(self.browser.text(selector))

    def obligations(self) -> list[str]:
        rows = self.browser.js("return [...document.querySelectorAll('.obligations li')].map((li) => li.innerText);")
        return [" ".join(row.split()) for row in rows]

    def test_only_valid_seeds_show_a_fix(self) -> None:
        self.assertEqual(self.sweep(FLAKY, "1-6"), 1)
        self.assertEqual(self.text_at("", "#news"), "node fails.")
        failures = self.text(".program .sum"), self.text(".bug")
        self.browser.js("document.querySelector('#sweeps .field').click();")
        self.text(".square.valid")
        self.browser.click(".square.valid")
        self.assertEqual(self.gyre(*shlex.split(self.text("#seed code"))[1:]), 0)
        self.assertEqual(self.text_at("", "#news"), "node still fails.")
        self.assertEqual((self.text(".program .sum").partition(";")[0], self.text(".bug")), failures)

        self.assertEqual(self.sweep(UNAVAILABLE, "1-6"), 2)
        self.assertEqual(self.text_at("", "#news"), "node is unknown.")
        self.assertIn("6 of 6 seeds are unknown", self.text(".program .sum"))

    def test_the_obligations_of_a_sweep(self) -> None:
        self.assertEqual(self.sweep(CORRECT, "1-2"), 0)
        self.assertEqual(self.text_at("", "#news"), "All programs pass.")
        [record] = Path(self.store, "sweeps").glob("*.jsonl")
        lines = [json.loads(line) for line in record.read_text().splitlines()]
        lines[-1]["exercised"]["obligations"] = OBLIGATIONS
        record.write_text("".join(json.dumps(line) + "\n" for line in lines))
        self.assertEqual(self.text_at("", "#news"), "node is unknown.")
        self.assertEqual(self.obligations(), ROWS[:1])
        self.browser.screenshot("obligations-store")
        self.assertIn("The sweep is unknown", self.text_at(f"sweep/{record.stem}", "#sweep-summary"))
        self.assertEqual(self.obligations(), ROWS)

    def test_the_obligations_of_a_run(self) -> None:
        self.build(CORRECT)
        run = make_run(self.store, *(str(self.node) if word == "./node" else word for word in self.test), "--seed", "1")
        path = Path(self.store, run, "results.json")
        old = {name: value for name, value in json.loads(path.read_text()).items() if name != "obligations"}
        violated = {"name": "nodes", "state": "violated", "evidence": "n0 is silent.", "subject": ""}
        new = {**old, "obligations": [*OBLIGATIONS, violated]}
        for results, rows in (old, []), (new, ["violated nodes n0 is silent.", *ROWS]):
            path.write_text(json.dumps(results))
            self.text_at(f"run/{run}", "body[data-ready='1']")
            self.assertEqual(self.obligations(), rows)
        self.browser.screenshot("obligations-run")


if __name__ == "__main__":
    unittest.main(verbosity=2)
