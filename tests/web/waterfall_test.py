#!/usr/bin/env python3
"""The waterfall of a failed request, in a real browser. Screenshots are left in BUILD/screenshots."""

import os
import shutil
import sys
import unittest

from browser import Browser
from story_test import CONTRASTS

sys.path.append(os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "runs"))
import runs  # noqa: E402
from stack import StackTestCase  # noqa: E402

MARKUP = "<img src=x onerror=alert(1)>"


class Waterfall(StackTestCase):
    def test_the_first_screen_has_the_request_its_calls_and_the_fault(self):
        browser = Browser()
        self.addCleanup(browser.stop)
        self.project("")
        shutil.copytree(f"{runs.HERE}/evidence/lost-order", self.scratch, dirs_exist_ok=True)
        self.write("front/order", self.read("front/order") + f"echo '{MARKUP}'\n", 0o755)
        self.sh("gyre test --compose compose.yaml --seed 1 --client ./test.sh --faults faults.jsonl", status=1)
        self.sh("gyre bisect && gyre explain --html report.html")
        browser.size(1280, 900)
        browser.open(f"file://{self.path('report.html')}")
        browser.wait("document.querySelector('.request')")
        self.assertRegex(browser.text(".request"), r"(?s)kill: store.*→ front.*order-\d+.*front → store.*refused")
        self.assertIn("kill: store", browser.text("#cause"))
        self.assertLess(browser.js("return document.querySelector('.request').getBoundingClientRect().bottom;"), 900)
        outer, inner = browser.js("return [...document.querySelector('.request').querySelectorAll('.call .track i')].map((e) => e.offsetWidth);")
        self.assertGreater(outer, inner)
        browser.click(".call summary")
        self.assertIn(MARKUP, browser.text(".call[open] pre:last-child"))
        self.assertEqual(browser.js("return document.images.length;"), 0)
        for scheme, width in ("light", 1280), ("dark", 400):
            browser.scheme(scheme)
            browser.size(width, 900)
            browser.wait("document.documentElement.scrollWidth <= innerWidth")
            self.assertEqual([each for each in browser.js(CONTRASTS, "#waterfall") if each[0] < 4.5], [])
            browser.screenshot(f"waterfall-{scheme}-{width}")
        self.assertEqual(browser.complaints(), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
