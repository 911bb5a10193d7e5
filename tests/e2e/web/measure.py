#!/usr/bin/env python3
"""Prints how fast the page of a stored run is in a real browser: usage: measure.py STORE RUN. It asserts nothing: a machine may be busy."""

import sys

from browser import Browser
from serving import Server

# When each first was on the page, and its frame drawn: ms since the page was asked for.
SEEN = """
window.seen = {};
new MutationObserver(() => {
  for (const [name, selector] of [["story", ".picture-of-failure .lane"], ["messages", "#diagram[data-ready='1']"]]) {
    if (window.seen[name] || !document.querySelector(selector)) continue;
    window.seen[name] = 1;
    requestAnimationFrame(() => setTimeout(() => { window.seen[name] = performance.now(); }));
  }
}).observe(document, {subtree: true, childList: true, attributes: true});"""

# Pans by a screen a second, for two: [frames a second, the longest frame in ms].
PAN = """
const {view} = window.gyre.run;
const span = view.end / arguments[0];
const start = (view.end - span) / 3;
view.setWindow(start, start + span);
window.panned = null;
const begin = performance.now();
let [last, longest, frames] = [begin, 0, 0];
const frame = (now) => {
  longest = Math.max(longest, now - last);
  last = now;
  ++frames;
  const past = (now - begin) / 2000;
  if (past >= 1) { window.panned = [frames / 2, longest]; return; }
  const from = Math.min(start + past * 2 * span, view.end - span);
  view.setWindow(from, from + span);
  requestAnimationFrame(frame);
};
requestAnimationFrame(frame);"""


def main():
    store, run = sys.argv[1:]
    browser, server = Browser(), Server(store)
    try:
        browser.open(server.address)
        browser.protocol("Page.enable")
        browser.protocol("Page.addScriptToEvaluateOnNewDocument", source=SEEN)
        for name in ("first", "again", "again"):
            browser.open(f"{server.address}run/{run}")
            browser.wait("document.body.dataset.ready === '1'", timeout=120)
            seen = browser.js("return window.seen;")
            print(f"{name}: " + ", ".join(f"{part} after {ms:.0f} ms" for part, ms in seen.items()))
        for parts in (4, 50, 1000):
            browser.js(PAN, parts)
            rate, longest = browser.wait("window.panned")
            print(f"panning, 1/{parts} of the run on the screen: {rate:.0f} frames a second, the longest {longest:.0f} ms")
    finally:
        server.stop()
        browser.stop()


if __name__ == "__main__":
    main()
