#!/usr/bin/env python3
"""The waterfall of a failed request, in a real browser. Screenshots are left in BUILD/screenshots."""

import json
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
# The labels of the picture that an arrow passes through.
CROSSED = """
const lines = [...document.querySelectorAll(".message line:not(.reach)")];
return [...document.querySelectorAll(".picture-of-failure .label, .picture-of-failure .fault text")].filter((text) => {
  const {x, y, width, height} = text.getBBox();
  return lines.some((line) => Array.from({length: 200}, (_, i) => line.getPointAtLength(line.getTotalLength() * i / 199))
    .some((point) => point.x > x && point.x < x + width && point.y > y + 1 && point.y < y + height - 1));
}).map((text) => text.textContent);"""
# The words of operations that are less than 8 px from those of another.
CROWDED = """
const texts = [...document.querySelectorAll(".picture-of-failure .operation text")];
const isNear = (a, b) => a.x < b.x + b.width + 8 && b.x < a.x + a.width + 8 && Math.abs(a.y - b.y) < 12;
return texts.filter((a) => texts.some((b) => a !== b && isNear(a.getBBox(), b.getBBox()))).map((text) => text.textContent);"""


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
        self.assertRegex(browser.text(".request.main"), r"(?s)kill: store.*→ front.*order-\d+.*front → store.*refused")
        self.assertIn("kill: store", browser.text("#cause"))
        self.assertLess(browser.js("return document.querySelector('.request.main').getBoundingClientRect().bottom;"), 900)
        outer, inner = browser.js("return [...document.querySelector('.request.main').querySelectorAll('.call .track i')].map((e) => e.offsetWidth);")
        self.assertGreater(outer, inner)
        browser.click(".main .call summary")
        self.assertIn(MARKUP, browser.text(".call[open] pre:last-child"))
        self.assertEqual(browser.js("return document.images.length;"), 0)
        for scheme, width in ("light", 1280), ("dark", 400):
            browser.scheme(scheme)
            browser.size(width, 900)
            browser.wait("document.documentElement.scrollWidth <= innerWidth")
            self.assertEqual([each for each in browser.js(CONTRASTS, "#waterfall") if each[0] < 4.5], [])
            browser.screenshot(f"waterfall-{scheme}-{width}")
        self.assertEqual(browser.complaints(), [])

    def open_report(self, command):
        browser = Browser()
        self.addCleanup(browser.stop)
        self.sh(f"gyre test --seed 1 {command}; gyre explain --html report.html")
        browser.size(1280, 900)
        browser.open(f"file://{self.path('report.html')}")
        browser.wait("document.querySelector('.picture-of-failure .lane')")
        self.assertEqual(browser.js(CROSSED), [])
        self.assertEqual(browser.js(CROWDED), [])
        starts = browser.js("return [...document.querySelectorAll('.request h3 .quiet')].map((e) => parseFloat(e.textContent));")
        self.assertEqual(starts, sorted(starts))
        return browser

    def test_one_scale_and_no_red_for_success(self):
        self.project("")
        shutil.copytree(f"{runs.HERE}/evidence/lost-order", self.scratch, dirs_exist_ok=True)
        self.write("more.jsonl", '{"at":"1.9s","f":"pause","nodes":["front"]}\n{"at":"2.4s","f":"resume"}\n' + self.read("faults.jsonl"))
        browser = self.open_report("--compose compose.yaml --client ./test.sh --faults more.jsonl --latency 10")
        requests = sorted(json.loads(self.sh("gyre explain --json"))["requests"], key=lambda request: request["from"])
        calls = [call for request in requests for call in request["calls"]]
        rows = browser.js("""return [...document.querySelectorAll(".call")].map((call) =>
          [parseFloat(call.querySelector(".track i").style.width), getComputedStyle(call.querySelector(".result")).color]);""")
        scales = [width / (call["ended"] - call["start"]) for call, (width, _) in zip(calls, rows)]
        self.assertLess(max(scales) / min(scales), 1.01)
        self.assertTrue(any(call["fault"] and not call["failed"] for call in calls))
        good, bad = ({color for call, (_, color) in zip(calls, rows) if call["failed"] == failed} for failed in (False, True))
        self.assertEqual((len(good), len(bad), good & bad), (1, 1, set()))

    def test_one_lane_for_a_client_of_a_workload_program(self):
        for path in "../../../workloads/sdk/workload/gyre.py", "evidence/reads-a-page.py":
            shutil.copy(f"{runs.HERE}/{path}", self.scratch)
        browser = self.open_report("-w ./reads-a-page.py --serve 'busybox httpd -f -p 8000' --concurrency 1 --time-limit 1")
        self.assertEqual(browser.js("return [...document.querySelectorAll('.lane .name')].map((name) => name.textContent);"), ["c1", "n0"])
        self.assertEqual(browser.js("return document.querySelectorAll('.picture-of-failure .operation rect').length;"), 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
