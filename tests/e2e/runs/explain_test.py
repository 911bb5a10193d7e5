#!/usr/bin/env python3
"""What gyre explains of failures that are known, in tests/e2e/golden/stories.md: of each kept seed the sentence and the moments; of
rare bugs also what happened, message by message.
With GYRE_UPDATE_GOLDEN=1 it writes that file; read the difference before committing it."""

import json
import os
import platform
import re
import unittest

import runs
from golden import Message, update_file

ROOT = runs.ROOT
SERVERS = "workloads/adapters/seeds"
# Matches the heading or sentence before the commands that repeat the run, which follows what happened.
WHOLE = r"\n.*\n\n +\S*gyre (replay|test) "
# A broadcast whose gossip ends by a mistake in its first round.
DYING_GOSSIP = """#!/usr/bin/env python3
import json, sys, threading
seen = []
threading.Timer(1, lambda: seen[1000]).start()
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "broadcast":
        seen.append(request["message"])
    if request["type"] == "read":
        body["messages"] = seen
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""


class Explain(runs.RunsTestCase):
    def explained(self, seed, end):
        """The story of a kept seed, up to the pattern `end`. The digest may differ from the one in the seed file."""
        done = runs.subprocess.run([runs.GYRE, "replay", seed, "--store", self.scratch], cwd=ROOT, capture_output=True, text=True,
                                   check=False)
        if "adapters/install" in done.stdout + done.stderr:
            self.skipTest(f"{seed} needs a server that is not installed")
        self.assertIn(done.returncode, (1, 3), done.stdout + done.stderr)
        text = self.gyre("explain", self.path("latest"), status=0).out
        return runs.timeless(text[:re.search(end, text).start()])

    def compare(self, folder, golden_name, end_of):
        """Compares the explanation of each seed in the folder, up to a heading, with the golden file."""
        if not os.path.samefile(os.path.join(ROOT, "build"), os.environ.get("GYRE_BUILD", "build")):
            self.skipTest("seeds name programs in build/, and this is another build directory")
        seeds = sorted(name for name in os.listdir(os.path.join(ROOT, folder)) if name.endswith(".json"))
        path = os.path.join(ROOT, "tests/e2e/golden", golden_name)
        with open(path, encoding="utf-8") as file:
            golden = dict(re.findall(r"^<!-- ([^\n]*) -->\n(.*?)(?=\n<!-- |\Z)", file.read(), re.M | re.S))
        for name in seeds:
            with self.subTest(name):
                story = self.explained(os.path.join(folder, name), end_of(name))
                if os.environ.get("GYRE_UPDATE_GOLDEN"):
                    golden[name] = story
                self.assertEqual(story, golden[name])
        if os.environ.get("GYRE_UPDATE_GOLDEN"):
            golden = {name: golden[name] for name in seeds}
            update_file(path, "\n".join(f"<!-- {name} -->\n{text}" for name, text in golden.items()))
        self.assertEqual(sorted(golden), seeds)

    def test_a_thread_that_died_long_before(self) -> None:
        self.write("node.py", DYING_GOSSIP, 0o755)
        self.gyre("test", "-w", "broadcast", "--bin", "./node.py", "--node-count", "2", "--time-limit", "10",
                  "--seed", "1", status=1)
        Message("thread-dies-indexerror-list").assert_in(self.gyre("explain", status=0).out)

    @runs.long
    def test_the_kept_seeds(self):
        self.compare("seeds", "stories.md", lambda name: WHOLE if name.startswith("rare-") else "\n## ")

    @runs.long
    def test_known_bugs_of_real_servers(self):
        # With other versions of the servers, or of the Python that runs the adapters, a run may end in any way.
        if platform.freedesktop_os_release().get("VERSION_CODENAME") != "bookworm":
            self.skipTest("the stories of real servers need the packages of Debian 12")
        # Times and clients also vary with the installed Python packages, so the whole text cannot be pinned.
        for name in sorted(name for name in os.listdir(os.path.join(ROOT, SERVERS)) if name.endswith(".json")):
            with self.subTest(name), open(os.path.join(ROOT, SERVERS, name), encoding="utf-8") as file:
                seed = json.load(file)
                story = self.explained(os.path.join(SERVERS, name), WHOLE)
                self.assertRegex(story, r"\A# .*\b(c\d+|n\d)\b")
                self.assertRegex(story, rf"(?m)^Workload {seed['config']['workload']}, .*: {seed['result']['anomaly']}\.$")
                self.assertGreaterEqual(len(re.findall(r"(?m)^\d+\. \*\*", story)), 2, story)
                self.assertIn("\n## What happened\n", story)

    @runs.long
    def test_a_report_is_whole(self):
        """What happened has the messages, and the commands do the run again."""
        store = self.convict("lin-kv", "cpp-raft", "leader-reads-locally", runs.CUT)
        text = self.gyre("explain", store, status=0).out
        Message("key").assert_in(text)
        for part in Message("happened"), Message("same-run-again"), Message("checker-says"), Message("fault-begins-partition"):
            part.assert_in(text)
        for part in f"gyre replay {store}", " -> ":
            self.assertIn(part, text)

    def test_servers_that_talk_over_sockets(self):
        """The packets that an answer waited for, what the partition kept back, and how many others there were."""
        self.write("cut.jsonl", runs.CUT_OFF)
        self.gyre("test", "-w", "lin-kv", "--bin", runs.TCP_REPLICAS, *runs.TCP_RUN, "--faults", "cut.jsonl", status=1)
        text = self.gyre("explain", "store/latest", status=0).out
        Message("key-become-2").assert_in(text)
        happened = text[text.index("\n## "):re.search(WHOLE, text).start()]
        for part in (r"n1 -> n0  port 7000: SET \d \d  \(", r"n0 -> n1  port 7000: \+OK", r"n0 -> n2  port 7000: SET \d \d  ",
                     r"\n    n0 -> n1  port 7000: \d+ packets, \d+ B", r"\n    n0 -> n2  port 7000: .* [\d.]+ s"):
            self.assertRegex(happened, part)
        self.assertNotIn("PING", happened)
        self.gyre("plot", "store/latest", status=0)
        self.assertRegex(self.read("store/latest/messages.svg"), r">SET \d \d</text>")

    def test_bad_input(self):
        self.gyre("test", "-w", "echo", "--bin", runs.node("python/echo.py"), "--time-limit", "1", "--seed", "1", status=0)
        self.assertEqual(self.gyre("explain", "store/latest", status=0).out, Message("nothing-wrong-run"))
        self.assertIn("no stored run", self.gyre("explain", self.scratch, status=254).err)


if __name__ == "__main__":
    unittest.main(verbosity=2)
