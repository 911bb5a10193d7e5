#!/usr/bin/env python3
"""What the page of a failed run tells, in a real browser: the sentence, the moments, the picture, the logs; by mouse and by
keyboard, light and dark, wide and narrow, and as a file without a server. Screenshots are left in BUILD/screenshots.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from bad_input_test import EVIL_NODE
from golden import Message
from browser import Browser
from serving import GYRE, NODES, Server, make_run

# Broadcast that tells no other node. It logs a common line for each element, and a rare one after a long silence.
LOGGING_NODE = r"""#!/usr/bin/env python3
import json, sys, time
seen = []
last = time.monotonic()
for line in sys.stdin:
    m = json.loads(line)
    b = m["body"]
    if time.monotonic() > last + 2:
        print("<b>silence</b> is over", file=sys.stderr, flush=True)
    last = time.monotonic()
    reply = {"type": b["type"] + "_ok", "in_reply_to": b["msg_id"]}
    if b["type"] == "broadcast":
        seen.append(b["message"])
        print(f"stored {b['message']}", file=sys.stderr, flush=True)
    if b["type"] == "read":
        reply["messages"] = seen
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": reply}), flush=True)
"""

# Of every text on the page the contrast with what lies behind it: [[contrast, text], ...], the least first.
CONTRASTS = """
const channel = (c) => (c /= 255) <= 0.03928 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4;
const canvas = document.createElement("canvas").getContext("2d", {willReadFrequently: true});
const rgba = (colour) => {
  canvas.clearRect(0, 0, 1, 1); canvas.fillStyle = colour; canvas.fillRect(0, 0, 1, 1);
  return [...canvas.getImageData(0, 0, 1, 1).data];
};
const light = ([r, g, b]) => 0.2126 * channel(r) + 0.7152 * channel(g) + 0.0722 * channel(b);
const behind = (e) => { for (; e; e = e.parentElement) { const c = rgba(getComputedStyle(e).backgroundColor); if (c[3] === 255) return c; } };
const found = [];
for (const walker = document.createTreeWalker(document.querySelector(arguments[0]), NodeFilter.SHOW_TEXT); walker.nextNode();) {
  const e = walker.currentNode.parentElement;
  if (!walker.currentNode.data.trim() || !e.checkVisibility() || e.closest("title")) continue;
  const drawn = e.closest("svg");
  const disc = drawn && e.closest(".moment")?.querySelector("circle");
  const front = rgba(getComputedStyle(e)[drawn ? "fill" : "color"]);
  const back = disc ? rgba(getComputedStyle(disc).fill) : behind(e);
  const [a, b] = [light(front), light(back)].sort((x, y) => y - x);
  found.push([(a + 0.05) / (b + 0.05), walker.currentNode.data]);
}
return found.sort((a, b) => a[0] - b[0]);"""


class Story(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.stop)
        cls.scratch = tempfile.mkdtemp(prefix="story-test-")
        cls.addClassCleanup(shutil.rmtree, cls.scratch, ignore_errors=True)
        cls.store = os.path.join(cls.scratch, "store")
        for name, text in (("logging.py", LOGGING_NODE), ("evil.py", EVIL_NODE)):
            with open(os.path.join(cls.scratch, name), "w", encoding="utf-8") as file:
                file.write(text)
            os.chmod(os.path.join(cls.scratch, name), 0o755)
        cls.lost = make_run(cls.store, "-w", "broadcast", "--node-count", "5", "--time-limit", "10", "--rate", "30", "--latency",
                            "10", "--nemesis", "partition", "--nemesis-interval", "2", "--seed", "1", "--bin",
                            f"{NODES}/cpp-broadcast-flood")
        cls.stale = make_run(cls.store, "-w", "lin-kv", "--node-count", "5", "--concurrency", "10n", "--time-limit", "20", "--rate",
                             "100", "--latency", "10", "--latency-dist", "exponential", "--nemesis", "partition",
                             "--nemesis-interval", "5", "--seed", "2", "--bin", f"{NODES}/cpp-raft", "--", "--bug", "reads-locally")
        cls.logged = make_run(cls.store, "-w", "broadcast", "--node-count", "2", "--time-limit", "3", "--rate", "20", "--seed", "1",
                              "--bin", os.path.join(cls.scratch, "logging.py"))
        cls.cycle = make_run(cls.store, "-w", "txn-list-append", "--time-limit", "2", "--rate", "100", "--latency", "10", "--seed",
                             "1", "--bin", f"{NODES}/cpp-txn-occ", "--", "--bug", "non-repeatable-read")
        cls.evil = make_run(cls.store, "-w", "echo", "--node-count", "1", "--time-limit", "2", "--seed", "1", "--bin",
                            os.path.join(cls.scratch, "evil.py"))
        cls.server = Server(cls.store)
        cls.addClassCleanup(cls.server.stop)

    def setUp(self):
        self.browser.scheme("light")
        self.browser.size(1280, 900)

    def tearDown(self):
        self.assertEqual(self.browser.complaints(), [])

    def open(self, run, place=""):
        self.browser.open(f"{self.server.address}run/{run}{place}")
        self.browser.wait("document.querySelector('#headline')")

    def hash(self, part):
        """Waits until the address has the part: it follows the page a moment later."""
        self.browser.wait("decodeURIComponent(location.hash).includes(arguments[0])", part)

    def middle(self, key):
        """Where on the screen the middle of a thing in the picture is."""
        return self.browser.js("""const e = document.querySelector(`[data-key="${arguments[0]}"] line, [data-key="${arguments[0]}"] rect`);
            e.scrollIntoView({block: "center"});
            const box = e.getBoundingClientRect(); return [box.left + box.width / 2, box.top + box.height / 2];""", key)

    def test_the_failure_comes_first(self):
        browser = self.browser
        self.open(self.lost)
        Message("element-stored-answered-without").assert_in(browser.text("#headline"))
        self.assertEqual(browser.text("#headline .wrong"), Message("without"))
        moments = browser.js("return [...document.querySelectorAll('.moments li')].map((li) => li.innerText);")
        self.assertGreaterEqual(len(moments), 2)
        Message("not-among-elements").assert_in(moments[-1])
        # The checker's own words are a click away.
        self.assertFalse(browser.js("return document.querySelector('#checker').open;"))
        browser.click("#checker summary")
        Message("lost-process").assert_in(browser.text("#checker pre"))
        # Other failures of the run, and a place in the address for each.
        first = browser.text("#headline")
        browser.click(".tabs [aria-pressed]:nth-of-type(2)")
        second = browser.text("#headline")
        Message("element-stored-answered-without").assert_in(second)
        self.assertNotEqual(second, first)
        self.hash("failure=2")
        self.open(self.lost, "#failure=2")
        self.assertEqual(browser.text("#headline"), second)
        self.assertEqual(browser.text(".tabs [aria-pressed=true]"), f"element {re.search(r'[Ee]lement ([0-9]+)', second)[1]}")

    def test_a_shrunk_run_marks_the_messages_that_it_needs(self):
        browser = self.browser
        run = make_run(self.store, "-w", "broadcast", "--node-count", "2", "--rate", "10", "--time-limit", "2", "--p-loss", "0.2",
                       "--seed", "1", "--bin", f"{NODES}/cpp-broadcast-flood")
        subprocess.run([GYRE, "shrink", os.path.join(self.store, run), "--store", self.store], capture_output=True, check=False)
        self.open(os.readlink(os.path.join(self.store, "latest")))
        self.assertEqual(browser.js("return [...document.querySelectorAll('.message.blamed')].map((g) => g.classList.contains('lost'));"), [True])
        least, text = browser.js(CONTRASTS, "#story")[0]
        self.assertGreaterEqual(least, 4.5, text)
        self.open(run)
        browser.wait("document.querySelector('#smaller a')")
        self.assertIn(os.readlink(os.path.join(self.store, "latest")), browser.js("return document.querySelector('#smaller a').href;"))

    def test_the_excerpt_of_the_journal(self):
        browser = self.browser
        self.open(self.stale)
        Message("journal-messages").assert_in(browser.text("#excerpt summary"))
        rows = browser.js("return [...document.querySelectorAll('#excerpt tr')].map((tr) => [...tr.cells].map((td) => td.textContent));")
        times = [float(time.removesuffix(" s")) for time, _, _ in rows]
        self.assertEqual(times, sorted(times))
        Message("fault-begins").assert_in("\n".join(who for _, who, _ in rows))
        # The election is rare, and the picture has only the operations that show the failure.
        self.assertTrue(any("request_vote" in what for _, _, what in rows))
        self.assertEqual(browser.js("return document.querySelectorAll('#excerpt .heading').length;"),
                         browser.js("return document.querySelectorAll('.moments li').length;"))
        self.open(self.evil)
        self.assertEqual(browser.js("return document.querySelectorAll('#excerpt script, #excerpt img').length;"), 0)

    def test_the_picture(self):
        browser = self.browser
        self.open(self.stale)
        Message("key-2").assert_in(browser.text("#headline"))
        drawn = browser.js("""return [...document.querySelectorAll('.picture-of-failure .operation.wrong text')].map((t) => t.textContent).join(' ');""")
        Message("key-expected").assert_in(drawn)
        self.assertGreaterEqual(browser.js("return document.querySelectorAll('.band rect').length;"), 2)
        browser.screenshot("story-1280")
        # Hovering shows what was sent.
        browser.mouse("mouseMoved", *self.middle("message 0"))
        browser.wait("!document.querySelector('.bubble').hidden")
        self.assertRegex(browser.text(".bubble"), r"^c?n?\d+ → n\d .*\n*\{.*\"type\"")
        browser.mouse("mouseMoved", 5, 5)
        browser.wait("document.querySelector('.bubble').hidden")
        # A moment: what came later is dimmed, in the picture as well.
        browser.click(".moments li:first-child button")
        later = browser.js("return document.querySelectorAll('.picture-of-failure .later').length;")
        self.assertGreater(later, 3)
        self.hash("at=")
        browser.click(".moments li:last-child button")
        self.assertLess(browser.js("return document.querySelectorAll('.picture-of-failure .later').length;"), later)
        # From an operation to the whole run.
        browser.wait("document.body.dataset.ready === '1'", timeout=60)
        browser.click_at(*self.middle("operation 0"))
        browser.click(".bubble button")
        browser.wait("document.querySelector('#selected-operation')")
        self.hash("op=")

    def test_the_strip_of_the_whole_run(self):
        browser = self.browser
        self.open(self.stale)
        marks = browser.js("return [...document.querySelectorAll('.strip .failure title')].map((title) => title.textContent);")
        self.assertEqual(len(marks), browser.js("return document.querySelectorAll('.tabs [aria-pressed]').length;"))
        self.assertEqual(marks[0], browser.text("#headline"))
        Message("failures", marks=len(marks)).assert_in(
            browser.js("return document.querySelector('.strip').getAttribute('aria-label');"))
        browser.js("document.querySelectorAll('.strip .failure')[1].dispatchEvent(new MouseEvent('click', {bubbles: true}));")
        self.assertEqual(browser.text("#headline"), marks[1])
        self.hash("failure=2")
        # Where few operations are the whole run, the picture has them all.
        self.open(self.evil)
        self.assertIsNone(browser.text(".strip"))

    def test_transactions_that_missed_one_another(self):
        browser = self.browser
        self.open(self.cycle)
        Message("read-key-twice-once").assert_in(browser.text("#headline"))
        said = re.search(r"'s value (\d+)", browser.text("#headline"))
        missed = browser.js("return document.querySelector('.sight.missed').textContent;")
        self.assertRegex(missed, rf"^rw .* does not see .* value {said[1]}\.")
        browser.screenshot("story-cycle-1280")

    def test_step_by_step(self):
        browser = self.browser
        self.open(self.stale)
        place = "return document.querySelector('.operation.wrong rect').getBBox().x;"
        before = browser.js(place)
        halfway = browser.js(f"document.querySelectorAll('.switch button')[1].click(); {place}")  # at once: a glide is short
        self.assertEqual(browser.text(".switch [aria-pressed=true]"), Message("step-step"))
        browser.wait(f"Math.abs((() => {{ {place} }})() - arguments[0]) > 10", before)
        browser.wait("(window.last === (window.last = document.querySelector('.operation.wrong rect').getBBox().x))")
        self.assertNotEqual(browser.js(place), halfway)  # it glides
        self.hash("steps=1")
        after = browser.js(place)
        self.open(self.stale, "#steps=1")
        self.assertAlmostEqual(browser.js(place), after, delta=1)
        browser.screenshot("story-steps-1280")

    def test_by_keyboard_alone(self):
        browser = self.browser
        self.open(self.stale)
        told = []
        for _ in range(6):
            browser.key("ArrowRight")
            told.append(browser.text(".bubble"))
        self.assertEqual(len(set(told)), 6, told)
        browser.key("ArrowLeft")
        self.assertEqual(browser.text(".bubble"), told[4])
        browser.screenshot("story-keys-1280")
        browser.key("Escape")
        self.assertTrue(browser.js("return document.querySelector('.bubble').hidden;"))
        first = browser.text("#headline")
        browser.key("n")
        self.assertNotEqual(browser.text("#headline"), first)
        browser.key("t")
        self.assertEqual(browser.text(".switch [aria-pressed=true]"), Message("step-step"))
        # Every control can be reached by Tab, and says so.
        reached = set()
        for _ in range(40):
            browser.protocol("Input.dispatchKeyEvent", type="keyDown", key="Tab", code="Tab", windowsVirtualKeyCode=9)
            reached.add(browser.js("""const e = document.activeElement;
                return `${e.closest('.moments') ? 'moment' : e.closest('.tabs') ? 'tab' : e.closest('.switch') ? 'spacing' : e.tagName} ` +
                  `${getComputedStyle(e).outlineStyle}`;"""))
        self.assertLessEqual({"moment solid", "tab solid", "spacing solid", "SUMMARY solid"}, reached)

    def test_the_logs(self):
        browser = self.browser
        self.open(self.logged)
        rows = browser.js("return [...document.querySelectorAll('.merged li')].map((li) => [li.className, li.innerText]);")
        self.assertGreaterEqual(sum("heading" in kind for kind, _ in rows), 2)
        rare = [text for kind, text in rows if "rare" in kind]
        self.assertTrue(any("<b>silence</b> is over" in text for text in rare), rows)
        self.assertFalse(any("stored" in text for text in rare), rows)
        folded = browser.text(".fold button")
        count = int(re.match(r"\D*(\d+)", folded)[1])
        browser.click(".fold button")
        self.assertEqual(browser.js("return document.querySelectorAll('.merged li').length;"), len(rows) - 1 + min(count, 41))
        browser.click(".merged .rare")
        browser.wait("document.querySelector('.merged .now')?.innerText.includes('silence')")
        self.hash("at=")
        browser.screenshot("story-log-1280")

    def test_light_dark_wide_and_narrow(self):
        browser = self.browser
        for scheme in ("light", "dark"):
            browser.scheme(scheme)
            for width in (1280, 400):
                for name, run in (("stale", self.stale), ("logged", self.logged)):
                    with self.subTest(scheme=scheme, width=width, run=name):
                        browser.size(width, 900)
                        self.open(run)
                        self.assertLessEqual(browser.js("return document.documentElement.scrollWidth;"), width)
                        drawn = browser.js("""return [...document.querySelectorAll('.picture-of-failure text')].map((text) => {
                            const [box, all] = [text, text.ownerSVGElement].map((e) => e.getBoundingClientRect());
                            return [box.left - all.left, all.right - box.right, text.textContent]; });""")
                        self.assertEqual([each for each in drawn if min(each[:2]) < -1], [])
                        low = [each for each in browser.js(CONTRASTS, "main") if each[0] < 4.5]
                        self.assertEqual(low, [])
                        browser.screenshot(f"story-{name}-{scheme}-{width}")

    def test_a_file_without_a_server(self):
        browser = self.browser
        for name, run, words in (("stale", self.stale, ()), ("second", self.lost, ("--failure", "2")), ("evil", self.evil, ())):
            file = os.path.join(self.scratch, f"{name}.html")
            done = subprocess.run([GYRE, "explain", os.path.join(self.store, run), "--html", file, *words], capture_output=True,
                                  text=True, check=False)
            self.assertEqual((done.returncode, done.stdout, done.stderr), (0, "", ""))
            self.open(run, "#failure=2" if words else "")
            headline = browser.text("#headline")
            browser.open(f"file://{file}")
            browser.wait("document.querySelector('#headline')")
            self.assertEqual(browser.text("#headline"), headline)
            self.assertGreater(browser.js("return document.querySelectorAll('.picture-of-failure .message').length;"), 1)
            self.assertEqual(browser.js("return document.querySelectorAll('main script, main img, main iframe').length;"), 0)
            browser.key("ArrowRight")
            self.assertFalse(browser.js("return document.querySelector('.bubble').hidden;"))
            self.assertIn("gyre replay", browser.text("footer"))
            browser.screenshot(f"file-{name}")
        # Nothing but its own script may run in it.
        browser.js("const s = document.createElement('script'); s.textContent = 'window.ran = true'; document.body.append(s);")
        self.assertIsNone(browser.js("return window.ran ?? null;"))
        self.assertTrue(any("Content Security Policy" in each for each in browser.complaints()))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
