#!/usr/bin/env python3
"""The page of a failed run whose nodes talk TCP, in a real browser: their packets in the picture, in the log and among all messages.
Screenshots are left in BUILD/screenshots.
"""

import os
import shutil
import sys
import tempfile
import unittest

from browser import Browser
from serving import Server, make_run
from story_test import CONTRASTS

sys.path.append(os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "runs"))
import runs  # noqa: E402  beside this folder

SHOWN = "return [...document.querySelectorAll(arguments[0])].map((e) => e.textContent);"


class Packets(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.stop)
        scratch = tempfile.mkdtemp(prefix="packets-test-")
        cls.addClassCleanup(shutil.rmtree, scratch, ignore_errors=True)
        faults = os.path.join(scratch, "cut.jsonl")
        with open(faults, "w", encoding="utf-8") as file:
            file.write(runs.CUT_OFF)
        cls.run_id = make_run(os.path.join(scratch, "store"), "-w", "lin-kv", "--bin", runs.TCP_REPLICAS, *runs.TCP_RUN, "--faults", faults)
        cls.server = Server(os.path.join(scratch, "store"))
        cls.addClassCleanup(cls.server.stop)

    def setUp(self):
        self.browser.scheme("light")
        self.browser.size(1280, 900)
        self.browser.open(f"{self.server.address}run/{self.run_id}")
        self.browser.wait("document.querySelector('#headline')")

    def tearDown(self):
        self.assertEqual(self.browser.complaints(), [])

    def test_the_picture_has_the_packets_that_matter(self):
        labels = self.browser.js(SHOWN, ".message .label")
        self.assertTrue(any(label.startswith("SET ") for label in labels), labels)
        self.assertTrue(any(label.endswith(" s later") for label in labels), labels)  # what the partition kept back
        said = set()
        for _ in range(12):
            self.browser.key("ArrowRight")
            said.add(self.browser.text(".bubble"))
        self.assertTrue(any("port 7000" in text and "data " in text and "+OK" in text for text in said), said)

    def test_the_log_unfolds_packets(self):
        browser = self.browser
        self.assertEqual(browser.js("return document.querySelectorAll('.merged .packet').length;"), 0)
        folded = browser.js("return [...document.querySelectorAll('.fold button')].findIndex((b) => / packets between nodes$/.test(b.textContent));")
        self.assertGreaterEqual(folded, 0)
        browser.js("document.querySelectorAll('.fold button')[arguments[0]].click();", folded)
        rows = browser.js(SHOWN, ".merged .packet")
        self.assertTrue(any("port 7000: SET " in row and " arrived " in row for row in rows), rows)
        self.assertRegex(rows[-1], r"→ n\d port 7000: \d+ packets?")
        browser.screenshot("packets-log-1280")
        browser.js("document.querySelectorAll('.fold button')[arguments[0]].click();", folded)
        self.assertEqual(browser.js("return document.querySelectorAll('.merged .packet').length;"), 0)

    def test_all_packets_are_among_the_messages(self):
        browser = self.browser
        browser.wait("document.body.dataset.ready === '1'", timeout=60)
        types = browser.js("return window.gyre.run.overview.types;")
        self.assertLessEqual({"port 7000 SET", "port 7000 PING", "port 7000 connect"}, set(types))
        self.assertEqual(browser.js("return window.gyre.run.overview.events.filter((e) => e.kind === 'packet' || e.kind === 'hold').length;"), 0)
        browser.js("window.gyre.run.view.only(['port 7000 SET']); window.gyre.run.view.setWindow(0, window.gyre.run.view.end);")
        number, = browser.wait("""(({painter, overview}) => painter.drawn.length > 3 &&
            painter.drawn.every((m) => overview.types[m.type] === 'port 7000 SET') && [painter.drawn[0].number])(window.gyre.diagram)""")
        browser.js("window.gyre.run.selectMessage(arguments[0]);", number)
        browser.wait("document.querySelector('#selected-message')")
        self.assertRegex(browser.text("#selected-message"), r"n\d → n\d port 7000 SET[^$]*data \d+ B\s+SET \d+ \d+")
        browser.screenshot("packets-whole-1280")

    def test_light_dark_wide_and_narrow(self):
        browser = self.browser
        browser.js("document.querySelector('.fold button').click();")
        for scheme in ("light", "dark"):
            browser.scheme(scheme)
            for width in (1280, 400):
                with self.subTest(scheme=scheme, width=width):
                    browser.size(width, 900)
                    browser.wait("document.querySelector('.picture-of-failure').clientWidth <= innerWidth")
                    self.assertLessEqual(browser.js("return document.documentElement.scrollWidth;"), width)
                    self.assertEqual([each for each in browser.js(CONTRASTS, "#story") if each[0] < 4.5], [])
                    browser.screenshot(f"packets-{scheme}-{width}")


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
