#!/usr/bin/env python3
"""`gyre check` finds the kind of a history, judges it by that kind's definition, and names causes.

usage: kinds_test.py GYRE
"""

import itertools
import json
import random
import unittest
from typing import Any, Callable

from checking import Record, check, convicted, entries, gyre_in, lines
from golden import Message

# Kind, a history that lacks its last answer, a right answer, a wrong one, and its anomaly.
BANK = "0 read; 0 ok {'a':5,'b':5}; 0 transfer {'from':'a','to':'b','amount':2}; 0 ok; 1 read"
KINDS = [
    ("bank", BANK, "{'a':3,'b':7}", "{'a':3,'b':5}", "wrong-total"),
    ("bank", BANK, "[3,7.0]", "[-1,11]", "negative-value"),
    ("bank", BANK, "[3,7]", "[10,null]", "nil-balance"),
    ("cas-register --keyed", "0 write ['k',1]; 0 ok; 0 cas ['k',1,2]; 0 ok; 1 read ['k',null]", "['k',2]", "['k',1]",
     "nonlinearizable"),
    ("cas-register", "0 put 1; 0 ok; 1 get", "1", "2", "nonlinearizable"),
    ("comments", "1 read; 0 write 1; 0 ok; 0 write 2; 0 ok", "[1,2]", "[2]", "causal-reverse"),
    ("comments --keyed", "1 read [7,null]; 0 write [8,3]; 0 ok; 0 write [7,1]; 0 ok; 0 write [7,2]; 0 ok", "[7,[1,2]]",
     "[7,[2]]", "causal-reverse"),
    ("long-fork", "2 write [['w',0,1]]; 3 write [['w',1,1]]; 0 read [['r',0,null],['r',1,null]]; "
     "0 ok [['r',0,1],['r',1,null]]; 1 read [['r',1,null],['r',0,null]]", "[['r',1,1],['r',0,1]]",
     "[['r',1,1],['r',0,null]]", "long-fork"),
    ("sequential", "0 write 4; 1 read 4", "[4,[null,'4_1','4_0']]", "[4,[null,'4_1',null]]", "trailing-nil"),
    ("total-queue", "0 enqueue 1; 0 ok; 1 drain", "[1]", "[]", "lost"),
    ("versioned-register --keyed", "0 write [7,[null,3]]; 0 ok [7,[1,3]]; 0 cas [7,[null,[3,3]]]; 0 ok [7,[2,[3,3]]]; "
     "1 read [7,[null,null]]", "[7,[2,3]]", "[7,[1,3]]", "nonlinearizable"),
]


def timed(rng: random.Random, operations: list[Record]) -> list[Record]:
    times = rng.sample(range(1, 100), 2 * len(operations))
    return [op | dict(zip(("start", "end"), sorted(times[2 * i:2 * i + 2]))) for i, op in enumerate(operations)]


def forks(rng: random.Random) -> tuple[list[Record], bool]:
    seen = [set(rng.sample(range(3), rng.randrange(4))) for _ in range(4)]
    reads = [{"f": "txn", "value": [["r", k, 1 if k in each else None] for k in range(3)]} for each in seen]
    return timed(rng, reads), any(a - b and b - a for a in seen for b in seen)


def comments(rng: random.Random) -> tuple[list[Record], bool]:
    seen = rng.sample(range(5), 3)
    ops = timed(rng, [*({"f": "write", "value": i} for i in range(5)), {"f": "read", "value": seen}])
    return ops, any(ops[a]["end"] < ops[b]["start"] for a in range(5) if a not in seen for b in seen)


def versions(rng: random.Random) -> tuple[list[Record], bool]:
    ops = timed(rng, [{"f": f, "type": end, "value": [rng.randint(1, 2) if end == "ok" else None, rng.randrange(2)]}
                      for f, end in [("write", "ok"), ("read", "ok"), ("write", "info"), ("write", "info")]])

    def explains(order: tuple[Record, ...]) -> bool:
        version, value = 0, None
        for op in order:
            if op["f"] == "write":
                version, value = version + 1, op["value"][1]
            if op["type"] == "ok" and op["value"] != [version, value]:
                return False
        return not any(b["type"] == "ok" and b["end"] < a["start"] for a, b in itertools.combinations(order, 2))

    history = []
    for i, op in enumerate(ops):
        entry = {"process": i, "f": op["f"], "type": op["type"], "value": op["value"], "time": op["end"]}
        history += [entry | {"type": "invoke", "value": [None, op["value"][1]], "time": op["start"]}, entry]
    return history, not any(map(explains, itertools.permutations(ops)))


def txn(*operations: Record, **more: Any) -> Record:
    return {"Type": "txn", "Range": None, "Txn": {"Conditions": None, "OperationsOnSuccess": operations, **more}}


def put(key: str, value: str, lease: int = 0) -> Record:
    return {"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": value, "Hash": 0}, "LeaseID": lease}}


def listing(revision: int, *kvs: tuple[str, str, int]) -> tuple[Record, Record]:
    found = [{"Key": key, "Value": {"Value": value}, "ModRevision": changed} for key, value, changed in kvs]
    return ({"Type": "range", "Range": {"Start": "a", "End": "z", "Limit": 0, "Revision": 0}},
            {"Range": {"KVs": found, "Count": len(kvs)}, "Revision": revision, "Error": ""})


ETCD: list[tuple[Record, Record]] = [
    listing(1),
    ({"Type": "leaseGrant", "LeaseGrant": {"LeaseID": 9}}, {"Revision": 1}),
    (txn(put("a", "1", lease=9), put("b", "2")), {"Txn": {"Results": [{}, {}]}, "Revision": 2}),
    (txn(put("b", "3"), Conditions=[{"Key": "b", "ExpectedRevision": 1}]), {"Txn": {"Failure": True}, "Revision": 2}),
    *[(txn(put("c", f"lost {i}")), {"Error": "timeout"}) for i in range(30)],
    listing(3, ("a", "1", 2), ("b", "2", 2), ("c", "lost 17", 3)),
    (txn({"Type": "delete-operation", "Delete": {"Key": "c"}}), {"Txn": {"Results": [{"Deleted": 1}]}, "Revision": 4}),
    ({"Type": "compact", "Compact": {"Revision": 3}}, {"Revision": -1}),
    ({"Type": "compact", "Compact": {"Revision": 2}}, {"ClientError": "mvcc: required revision has been compacted"}),
    ({"Type": "leaseRevoke", "LeaseRevoke": {"LeaseID": 9}}, {"Revision": 5}),
]


def report(calls: list[tuple[Record, Record]]) -> dict[str, str]:
    ops = [{"ClientId": i % 2, "Input": request, "Call": 2 * i + 1, "Output": response, "Return": 2 * i + 2}
           for i, (request, response) in enumerate(calls)]
    return {f"r/client-{i}/operations.json": lines(ops[i::2], indent=2) for i in range(2)}


class Kinds(unittest.TestCase):
    def test_the_kind_is_found(self) -> None:
        for kind, begin, right, wrong, anomaly in KINDS:
            self.assertEqual(check(lines(entries(f"{begin}; 1 ok {right}"))), Message("valid-operations", kind=kind))
            Message("invalid-operations", kind=kind, anomaly=anomaly).assert_in(
                check(lines(entries(f"{begin}; 1 ok {wrong}"))))

    def test_random_histories_agree_with_the_definitions(self) -> None:
        makers: dict[str, Callable[[random.Random], tuple[list[Record], bool]]] = {
            "comments": comments, "long-fork": forks, "versioned-register": versions}
        for kind, make in makers.items():
            histories, wrong = zip(*(make(random.Random(seed)) for seed in range(1000)))
            self.assertTrue(100 < sum(wrong) < 900, kind)
            told = zip(histories, wrong, convicted(kind, histories), strict=True)
            self.assertEqual([history for history, a, b in told if a != b][:1], [], kind)

    def test_a_report_of_etcd(self) -> None:
        for last, verdict in [(listing(5, ("b", "2", 2)), "VALID"), (listing(5, ("b", "3", 2)), "INVALID"),
                              (listing(4, ("a", "1", 2), ("b", "2", 2)), "INVALID"), (listing(5), "INVALID")]:
            self.assertRegex(gyre_in(report([*ETCD, last]), "check", "r"), rf"^{verdict} +r  \(etcd, ")
        Message("no-first-revision-shows").assert_in(gyre_in(report(ETCD[3:]), "check", "r"))
        first_put = (txn(put("b", "2")), {"Txn": {"Results": [{}]}, "Revision": 2})  # as up to etcd 3.6
        stale = gyre_in(report([first_put, listing(2, ("b", "3", 2))]), "check", "r")
        Message("revision-process").assert_in(stale)
        Message("watches-reads-old-revisions").assert_in(stale)
        Message("give-whole-report-folder").assert_in(gyre_in(report(ETCD), "check", "r/client-0/operations.json"))

    def test_null_and_then_a_value(self) -> None:
        for write, value in [("w", "1"), ("append", "[1]")]:
            history = lines(entries(f"0 txn [['{write}','x',1]]; 1 txn [['r','x',null],['r','x',null]]; 0 ok; "
                                    f"1 ok [['r','x',null],['r','x',{value}]]"))
            for options in [(), ("--parity", "ours"), ("--parity", "maelstrom")]:
                anomalies = json.loads(check(history, "--json", *options))["anomaly-types"]
                self.assertEqual("internal" in anomalies, "maelstrom" not in options)
            self.assertRegex(check(history.replace(f'null], ["r", "x", {value}', 'null], ["r", "x", null')), "^VALID")

    def test_unrelated_transactions_make_no_cycle_of_versions(self) -> None:
        history = entries("0 txn []; 0 ok; 0 txn [['r','x',null]]; 1 txn [['w','x',1]]; 2 txn []; 0 ok; 1 ok; 2 ok; "
                          "2 txn []; 2 ok; 0 txn [['r','x',null]]; 0 ok [['r','x',1]]")
        self.assertRegex(check(lines(history), "--opts", "{:linearizable-keys? true}"), "^VALID")

    def test_stricter_rules_are_named(self) -> None:
        stale = "0 txn [['w','x',1]]; 0 ok; 0 txn [['w','x',2]]; 0 ok; 1 txn [['r','x',null]]; 1 ok [['r','x',1]]"
        Message("valid-stricter-rules-invalid").assert_in(check(lines(entries(stale))))
        Message("invalid-nonlinearizable-nil-read").assert_in(check(lines(entries("0 write 1; 0 ok; 1 read; 1 ok"))))

    def test_a_history_that_is_cut_at_the_front(self) -> None:
        tail = entries("0 write 7; 0 ok; 1 read; 1 ok 7")[1:]
        self.assertRegex(check(lines(tail)), "^UNKNOWN")
        Message("written-process-completion-no").assert_in(check(lines(tail + entries("1 read; 1 ok 8"))))

    def test_causes(self) -> None:
        rows = [(entries("0 write 7; 0 fail"), Message("written-only-process-failed")),
                (entries("0 write 1; 0 ok"), Message("nobody-written")),
                ([], Message("if-register-began-say")),
                (entries("0 write 7; 0 ok; 0 write 1; 0 ok"), Message("nobody-can-written-since"))]
        for begin, cause in rows:
            # One step is too few for any search.
            cause.assert_in(check(lines(begin + entries("1 read; 1 ok 7")), "--opts", "{:steps 1}"))


if __name__ == "__main__":
    unittest.main()
