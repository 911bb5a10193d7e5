#!/usr/bin/env python3
"""The page of each kind of anomaly in a real browser, of kept seeds: nothing is cut off, and no text covers another; light and dark, wide and
narrow. Screenshots are left in BUILD/screenshots, to be looked at.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import tiers
from browser import Browser
from golden import Message
from serving import BUILD, GYRE, Server

ROOT = os.path.normpath(os.path.join(os.path.abspath(__file__), "../../../.."))
SEEDS = {
    "counter": "g-counter-cpp-g-counter-double-counts", "crash": "echo-killed.py", "fractured-read":
    "txn-list-append-cpp-txn-occ-non-repeatable-read", "given-twice": "unique-ids-unique-ids-wrong.py", "lock": "lock-primary-lock.py-lock-each",
    "log-lost": "kafka-of-one-node-kafka.py-loses-messages", "log-twice": "kafka-of-one-node-kafka.py-stores-twice",
    "lost": "broadcast-cpp-broadcast-flood", "overwritten": "g-set-cpp-g-set-overwrites", "queue": "queue-primary-queue.py-answers-early",
    "rw-register": "txn-rw-register-cpp-txn-local", "stale-proxy": "lin-kv-cpp-lin-kv-proxy-reads-seq-kv",
    "stale-read": "lin-kv-cpp-raft-leader-reads-locally", "stale-snapshot": "txn-list-append-cpp-txn-root-stale-snapshot",
    "write-skew": "txn-list-append-cpp-txn-occ-write-skew"}

# Texts of the picture that leave it or that cover one another: [text, what it collides with].
COLLISIONS = """
const texts = [...document.querySelectorAll('.picture-of-failure text, .cycle p')].filter((text) => text.textContent.trim())
  .map((text) => ({text: text.textContent, box: text.getBoundingClientRect(), all: text.closest('svg, figure').getBoundingClientRect()}));
const found = texts.filter(({box, all}) => box.left < all.left - 1 || box.right > all.right + 1).map(({text}) => [text, 'the edge']);
for (const [i, {text, box}] of texts.entries()) {
  for (const other of texts.slice(i + 1)) {
    const wide = Math.min(box.right, other.box.right) - Math.max(box.left, other.box.left);
    const tall = Math.min(box.bottom, other.box.bottom) - Math.max(box.top, other.box.top);
    if (wide > 3 && tall > 6) found.push([text, other.text]);
  }
}
return found;"""


class Anomalies(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if not os.path.exists(os.path.join(ROOT, "build")) or not os.path.samefile(os.path.join(ROOT, "build"), BUILD):
            raise unittest.SkipTest("seeds/ names programs in build/, and this is another build directory")
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.stop)
        cls.store = tempfile.mkdtemp(prefix="anomalies-test-")
        cls.addClassCleanup(shutil.rmtree, cls.store, ignore_errors=True)
        cls.runs = {}
        for name, seed in SEEDS.items():
            subprocess.run([GYRE, "replay", f"{ROOT}/seeds/{seed}.json", "--store", cls.store], capture_output=True, timeout=120,
                           check=False)
            cls.runs[name] = os.path.relpath(os.path.realpath(os.path.join(cls.store, "latest")), cls.store)
        cls.server = Server(cls.store)
        cls.addClassCleanup(cls.server.stop)

    def open(self, name):
        self.browser.open(f"{self.server.address}run/{self.runs[name]}")
        self.browser.wait("document.querySelector('#headline')")

    def test_all(self):
        browser = self.browser
        for number, (scheme, width) in enumerate((("light", 1280), ("light", 400), ("dark", 1280), ("dark", 400))):
            browser.scheme(scheme)
            browser.size(width, 900)
            names = list(SEEDS)
            for name in tiers.sample(names[number:] + names[:number], 4):
                with self.subTest(name, scheme=scheme, width=width):
                    self.open(name)
                    browser.screenshot(f"anomaly-{name}-{scheme}-{width}")
                    self.assertEqual(browser.js(COLLISIONS), [])
                    self.assertLessEqual(browser.js("return document.documentElement.scrollWidth;"), width)
        self.assertEqual(browser.complaints(), [])

    def test_transactions(self):
        browser = self.browser
        rows = "return [...document.querySelectorAll('.picture-of-failure .lane.client .name')].map((name) => name.textContent);"
        missed = "return [...document.querySelectorAll('.sight.missed')].map((sight) => sight.textContent);"
        # Write skew: each missed what the other wrote.
        self.open("write-skew")
        headline = browser.text("#headline")
        self.assertEqual(headline, Message("not-see-key-not-2"))
        self.assertEqual(browser.js("return document.querySelectorAll('#headline .wrong').length;"), 2)
        self.assertEqual(*(re.findall(r"'s value (\d+)", text) for text in (" ".join(browser.js(missed)), headline)))
        # A client with several transactions: they are numbered from top to bottom, and the moments use their numbers.
        self.open("rw-register")
        Message("not-see-key-not-3").assert_in(browser.text("#headline"))
        self.assertEqual(browser.js(rows), ["T1", "T2", "T3", "T4"])
        self.assertEqual(len(browser.js(missed)), 2)
        moments = browser.js("return [...document.querySelectorAll('.moments li')].map((li) => li.innerText);")
        self.assertEqual(sum(bool(re.search(r"T\d reads key \d+ and does not see T\d's value \d+", moment)) for moment in moments), 2)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
