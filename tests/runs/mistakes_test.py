#!/usr/bin/env python3
"""The mistakes that people make in their first node, each made on purpose: the message names it, the cause first."""

import os
import re
import shutil
import subprocess
import unittest

import runs

# What tests/runs/first_node.py does wrong, workload and options, exit status, what is said.
MISTAKES = [
    ("no-flush", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n1 to n3 read init and wrote nothing. Is the reply still in a \
buffer?
    Flush stdout after each line: in Python print(..., flush=True)."""),
    ("no-loop", "echo", 1, """\
The run ended early, at Ts (setup-failed): n1 to n3 ended (exit 0) before answering init. Does it read stdin in a \
loop?
    With a library, a call at the end starts that loop: in Python node.run().

What the nodes did:
  Ts n3 exit: ended with exit 0 at Ts: a node must run until the end of the test.
    and 2 more like it in results.json, of n1 to n3"""),
    ("ignores", "echo", 2, """\
Look at this first:
  no-success: no echo operation succeeded: 3 of 3 ended without a known outcome: net-timeout
    The nodes read requests and sent nothing: does the program answer this type of request?"""),
    ("same-ends", "echo", 1, """\
What the nodes did:
  Ts n3 bad-line: wrote a line whose "src" is the client "c3", though it is a reply: {"src": "c3", "dest": "n3", \
"body": {"type": "echo_ok", "in_reply_to": 1, "echo": "Please echo 110"}}
    In a reply, "src" is the node's own name, "n3", and "dest" is the "src" of the request.
    and 2 more like it in results.json, of n1 to n3"""),
    ("no-newline", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n1 answered init without a newline at the end, which was not \
sent: {"src": "n1", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}
    End each message with a newline, and flush stdout.
    So did n2 and n3."""),
    ("no-reply-to", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n1 answered init with {"type": "init_ok"}, which has no \
in_reply_to.
    Set in_reply_to to the msg_id of the request, here 1.
    So did n2 and n3."""),
    ("reply-to-text", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n1 answered init with {"type": "init_ok", "in_reply_to": "1"}, \
whose in_reply_to is a string.
    Set in_reply_to to the msg_id of the request, here 1.
    So did n2 and n3."""),
    ("reply-to-one", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n2 answered init with {"type": "init_ok", "in_reply_to": 1}, \
whose in_reply_to is that of another request.
    Set in_reply_to to the msg_id of the request, here 2.
    So did n3."""),
    ("dict", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n1 did not answer init. It wrote a line that is an object, but \
not JSON: {'src': 'n1', 'dest': 'c0', 'body': {'type': 'init_ok', 'in_reply_to': 1}}
    Encode it: in Python json.dumps(message).
    So did n2 and n3."""),
    ("indented", "echo", 1, """\
The run ended early, at 10.000s (setup-failed): n1 did not answer init. It wrote a line that is only the \
beginning of an object: {
    Write each message on one line, without indentation: in Python json.dumps(message).
    So did n2 and n3."""),
    ("empty-line", "echo", 1, """\
What the nodes did:
  Ts n3 bad-line: wrote an empty line.
    End each message with one newline (Python's print adds it), and write none before it.
    and 35 more like it in results.json, of n1 to n3"""),
    ("debug", "echo", 1, """\
What the nodes did:
  Ts n3 bad-line: wrote a line that is no message: sending init_ok
    stdout carries messages only. Write all else to stderr: in Python print(..., file=sys.stderr).
    and 35 more like it in results.json, of n1 to n3"""),
    ("sleeps", "echo --time-limit 10", 2, """\
Look at this first:
  Ts n1 unread-input: has read nothing since Ts; 1 line of its stdin is unread; it was in sleep.
    While a handler sleeps, the node reads nothing: let another thread wait.
    and 2 more like it in results.json, of n1 to n3

What clients saw:
  no-success: no echo operation succeeded: 6 of 6 ended without a known outcome: net-timeout"""),
    ("waits", "echo --time-limit 10", 2, """\
Look at this first:
  Ts n1 unread-input: has read nothing since Ts; 2 lines of its stdin are unread; it seems to wait for lin-kv's \
answer.
    The answer comes on stdin, too: the loop that reads it must go on while a handler waits, in a thread of its \
own.
    and 2 more like it in results.json, of n1 to n3

What clients saw:
  no-success: no echo operation succeeded: 6 of 6 ended without a known outcome: net-timeout"""),
    ("misspells", "echo", 1, """\
What the nodes did:
  Ts n3 unknown-destination: sent a message to "lin_kv", and there is no such node: {"src": "n3", "dest": \
"lin_kv", "body": {"type": "read", "key": 0, "msg_id": 1}}
    Did you mean lin-kv?
    and 32 more like it in results.json, of n1 to n3"""),
    ("text", "g-set", 1, """\
Look at this first:
  n1 returned element "0", which nobody had added.
  unexpected: 0 was sent and came back as "0", a string: keep the type that a value has in the request. So \
element "0" was never added when the read of process 0 at n1 (ops N to N, Ts to Ts) returned it.
  and 35 more in results.json: 18 lost, 17 unexpected"""),
    ("text", "lin-kv --nodes n1", 1, """\
Look at this first:
  Key 0 had become 1. 37 ms later, a read at n1 returned "1".
  nonlinearizable: key 0: 1 was sent and came back as "1", a string: keep the type that a value has in the \
request. So no order of the operations explains read "1" of process 0 at n1 (ops N to N, Ts to Ts). Every order \
of all that completed before leaves 1, and from there no order of what was pending lets it happen before it \
completed.
      process 0 at n1  |--|          write 1
      process 0 at n1        |--|    read "1"   <- this one
  and 1 more in results.json: 1 no-success"""),
    ("twice", "echo", 0, """\
What the nodes did:
  Ts n3 second-reply (not counted as an error): sent c3 {"type": "echo_ok", "in_reply_to": 1, "echo": "Please \
echo 110"} at Ts: request 1 of c3 was answered before. Answer each request once.
    and 31 more like it in results.json, of n1 to n3"""),
    ("forgets", "broadcast --rate 20 --p-loss 0.05", 1, """\
Look at this first:
  Element 39 was stored at n2. 12 s later, n1 answered without it.
  lost: element 39 is lost: process 1 at n2 added it (ops N to N, Ts to Ts). But the read of process 0 at n1 \
(ops N to N, Ts to Ts) began after it was known to be in the set, and did not return it. The last read to \
return it was that of process 1 at n2 (ops N to N, Ts to Ts), which began at the same time.
    A message with it from n2 to n1 was lost at Ts (loss): does n2 send it again until n1 answers?
  and 3 more like it in results.json"""),
    ("refuses", "unique-ids --time-limit 10", 0, """\
Warning: this says little. Hardly any operation succeeded: 56 of 59 failed: no leader."""),
    ("polls", "echo --nodes n1", 0, """\
What the nodes did:
  Ts n1 busy-loop (not counted as an error): asked N times whether there is input, which makes the run slow.
    Let it wait: read without O_NONBLOCK, or poll with a time-out."""),
]


def comparable(text):
    """Without what hangs on how often a version of Python reads the clock."""
    return re.sub(r"(ops|asked) \d+( to \d+)?", lambda match: re.sub(r"\d+", "N", match.group()), runs.timeless(text))


class Mistakes(runs.RunsTestCase):
    def test_each_is_named(self):
        for fault, words, status, report in MISTAKES:
            with self.subTest(fault):
                workload, *given = words.split()
                options = {"--rate": "5", "--time-limit": "5", "--nodes": "n1,n2,n3"}
                options.update(zip(given[::2], given[1::2]))
                done = self.gyre("test", "--seed", "1", "-w", workload, *(word for pair in options.items() for word in pair),
                                 "--bin", os.path.join(runs.HERE, "first_node.py"), "--", fault, status=status)
                self.assertEqual(comparable(done.report()), report)


class Commands(runs.RunsTestCase):
    def test_printed_ones_work_when_pasted(self):
        """Also where PATH has no gyre: then it has the name by which it was called."""
        os.symlink(runs.GYRE, self.path("mine"))
        os.mkdir(self.path("aside"))
        without = dict(os.environ, PATH="/usr/bin:/bin")
        words = ["test", "-w", "echo", "--seed", "1", "--time-limit", "1", "--bin", os.path.join(runs.HERE, "first_node.py"),
                 "--", "debug"]
        for program, name, env in ((runs.GYRE, "gyre", None), ("./mine", "./mine", without),
                                   ("aside/../mine", "./mine", without)):
            with self.subTest(name):
                said = subprocess.run([program, *words], cwd=self.scratch, env=env, capture_output=True, text=True,
                                      check=False).stdout
                place = re.search(r"Replay: \S+ replay (\S+)", said).group(1)
                self.assertTrue(said.endswith(
                    "Everything is in store/latest: results.json, history.txt, node-logs/\n"
                    f"Every message: {name} journal\nWhat happened: {name} explain\nWhy: {name} bisect\n"
                    f"A smaller run with this failure: {name} shrink\n"
                    f"On a web page: {name} serve\nSeed 1. Replay: {name} replay {place}\n"), said)
                for command, status in ((f"{name} journal", 0), (f"{name} explain", 0), (f"{name} replay {place}", 1)):
                    self.assertEqual(self.pasted(command, env), status)

    def pasted(self, command, env=None):
        """The exit status of a command that a shell is given."""
        done = subprocess.run(["sh", "-c", command], cwd=self.scratch, env=env, capture_output=True, text=True, check=False)
        return done.returncode

    def test_they_name_a_run_that_is_not_the_last_one_here(self):
        words = ["test", "-w", "echo", "--seed", "1", "--time-limit", "1", "--bin", os.path.join(runs.HERE, "first_node.py")]
        elsewhere = self.gyre(*words, "--store", "a store", "--", "debug", status=1).out
        self.assertIn("\nEvery message: gyre journal 'a store/latest'\n", elsewhere)
        self.assertIn("\nOn a web page: gyre serve 'a store'\n", elsewhere)
        self.assertEqual(self.pasted(f"{runs.GYRE} journal 'a store/latest'"), 0)
        self.assertEqual(self.gyre("explain", "a store", status=0).out, self.gyre("explain", "a store/latest").out)
        self.gyre("shrink", "--store", "a store", status=1)
        several = self.gyre(*words, "--test-count", "2", "--", "debug", status=1).out
        first, last = re.findall(r"\nEvery message: gyre journal(.*)\n", several)
        self.assertEqual((first, last), (" " + re.search(r"replay (\S+)", several).group(1), ""))
        shutil.rmtree(self.path("store"))
        self.assertEqual(self.gyre("explain", status=254).err,
                         "gyre: Which run? There is no store/latest here: name one, as in gyre explain DIR\n")

    def test_options_of_a_neighbour(self) -> None:
        self.assertIn(" --seeds belongs to `gyre run`, `gyre sweep`, `gyre zoo`.\n",
                      self.gyre("test", "--seeds", "1-3", status=254).err)
        self.assertIn("; for faults by chance: --nemesis kill,partition",
                      self.gyre("test", "-w", "echo", "--bin", "true", "--faults", "kill,partition", status=254).err)


if __name__ == "__main__":
    unittest.main(verbosity=2)
