#!/usr/bin/env python3
"""Reports name the node that really got a request or a fault."""

import re

import runs
import stack

# Each copy keeps its own values, so two copies are not linearizable.
KV = """#!/usr/bin/env python3
import json, sys
values = {}
for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    kind, key = request["type"], request.get("key")
    body = {"type": kind + "_ok", "in_reply_to": request["msg_id"]}
    if kind == "write":
        values[key] = request["value"]
    elif kind == "cas" or kind == "read" and key not in values:
        body.update(type="error", code=11)
    elif kind == "read":
        body["value"] = values[key]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""

# n1 leads. After a while all nodes return the same IDs.
COUNTS = """#!/usr/bin/env python3
import json, sys
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    request, me = message["body"], message["dest"]
    if request["type"] == "init" and me == "n1":
        print(json.dumps({"src": me, "dest": "c0", "body": {"type": "leads"}}), flush=True)
    body = {"type": request["type"] + "_ok", "id": count if count > 11 else f"{me}-{count}", "in_reply_to": request["msg_id"]}
    print(json.dumps({"src": me, "dest": message["src"], "body": body}), flush=True)
"""


class NamedNodesTest(stack.StackTestCase):
    @runs.long
    def test_an_operation_is_at_the_service_behind_its_adapter(self):
        self.project("".join(f"  {name}: {{image: busybox}}\n" for name in ("cache", "db1", "db2")), {"kv.py": KV})
        result = self.sh("gyre test --compose compose.yaml -w lin-kv --adapter db1,db2=./kv.py --concurrency 4 --rate 20 "
                         "--time-limit 3 --seed 1", status=1)
        story = self.sh("gyre explain")
        asked = dict(re.findall(r" send +(c[1-9]\d*) -> (\w+)-client ", self.sh("gyre journal")))
        named = re.findall(r"\b(c\d+)\b[^.\n]*? at ([a-z][\w-]*)", story)
        self.assertTrue(named, story)
        self.assertEqual(named, [(client, asked[client]) for client, _ in named])
        for report in (result.split("INVALID")[1], self.sh("gyre shrink", status=1)):
            self.assertEqual(set(re.findall(r" at ((?:cache|db)[\w-]*)", report)), {"db1", "db2"}, report)

    def test_a_fault_that_targets_leaders_names_only_the_leader(self):
        self.write("counts.py", COUNTS, 0o755)
        self.sh("gyre test -w unique-ids --bin ./counts.py --node-count 3 --time-limit 15 --nemesis pause "
                "--fault-targets leaders --seed 1", status=1)
        story = self.sh("gyre explain")
        self.assertEqual(set(re.findall(r"(?i)pause: ((?:n\d ?)+)", story)), {"n1"}, story)


if __name__ == "__main__":
    runs.unittest.main()
