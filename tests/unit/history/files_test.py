#!/usr/bin/env python3
"""`gyre check` reads a history however it was written down and saved, or says why not. usage: files_test.py GYRE"""

import gzip
import json
import unittest
from typing import Any, Callable

from checking import Record, check, entries, gyre_in, lines
from golden import Message

LOG_PREFIXES = ["", " INFO  jepsen.util - ", "INFO [2019-03-04 11:00:01,100] jepsen worker 0 - jepsen.util ",
                "2025-03-04 11:00:01,100{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ",
                "\x1b[32mINFO\t[jepsen worker 0] jepsen.print: \x1b[0m"]
TIMES: list[Callable[[int], Any]] = [
    int, str, lambda t: t / 4, lambda t: 1741086001 + t / 8, lambda t: 1741086001000000000 + t,
    lambda t: f"{t}s" if t % 2 else f"{t}000ms", lambda t: f"2025-03-04T11:00:01.{t:09}Z",
    lambda t: f"2025-03-04 {10 + t % 2}:00:{t:02},5+0{t % 2}:00"]
SAVINGS: list[Callable[[str], bytes]] = [
    str.encode, lambda text: text.encode("utf-8-sig"), lambda text: text.replace("\n", "\r\n").encode("utf-8-sig"),
    lambda text: text.replace("\n", "\r").encode(),
    lambda text: ("\n" + text.replace("\n", " \n\n").rstrip()).encode()]


def spellings(read: int) -> list[str]:
    """Returns one history in all notations: 1 and 2 are written, and then `read` is read."""
    history = entries(f"0 write 1; 0 ok; 0 write 2; 0 ok; 1 read; 1 ok {read}")
    cells = [(e["process"], e["type"], e["f"], e["value"] or "nil") for e in history]
    text = ["{}\t:{}\t:{}\t{}".format(*row) for row in cells]
    edn = ["{{:process {}, :type :{}, :f :{}, :value {}}}\n".format(*row) for row in cells]
    operations = [(1, "read", read, 11, 12), (0, "write", 2, 9, 10), (0, "write", 1, 4, 7)]
    texts = ["".join(edn), "[" + "".join("#jepsen.history.Op" + line for line in edn) + "]",
             "\n".join(text).expandtabs(), lines({"logger_name": "jepsen.util", "message": line} for line in text)]
    texts += ["My run\n" + "".join(f"{prefix}{line}\n" for line in text) for prefix in LOG_PREFIXES]
    records: list[list[Record]] = [history, [{"gyre-history": 1}, *history], [{"history": history}],
                                   [{"value": history, "Count": 6}]]
    records += [[{"client": f"c{p}", "op": f.upper(), "value": v, "startTime": time(a), "endTime": time(b)}
                 for p, f, v, a, b in operations] for time in TIMES]
    records.append([{"ClientId": p, "Input": {"Op": f, "Value": v * (1 - p)}, "Output": {"Value": v * p}, "Call": a,
                     "Return": b} for p, f, v, a, b in operations])
    for each in records:
        texts += [lines(each), lines(each, indent=2), json.dumps(each), json.dumps(each, indent=0)]
    for gap in ",;\t":
        header = ["Client", "Operation", "Value", "Start (ms)", "End (ms)"]
        texts.append("Title\n" + "".join(gap.join(f'"{c}"' for c in row) + "\n" for row in [header, *operations]))
    return texts


def operation(process: int, f: str, value: Any, start: Any, end: Any, **more: Any) -> Record:
    return {"process": process, "f": f, "value": value, "start": start, "end": end, **more}


class Files(unittest.TestCase):
    def test_each_notation_as_it_is_saved(self) -> None:
        for read in (1, 2):
            files = {f"{i}-{j}": save(text) for i, text in enumerate(spellings(read)) for j, save in enumerate(SAVINGS)}
            told = gyre_in(files, "check", "--json", *files).splitlines()
            self.assertEqual(told[len(files):], [])
            for content, result in zip(files.values(), map(json.loads, told), strict=True):
                self.assertEqual((result["kind"], result["valid"]), ("cas-register", read == 2), content)
                self.assertEqual(result.get("op", {}).get("index"), 5 if read == 1 else None, content)

    def test_how_an_operation_ended(self) -> None:
        # The verdicts if the write is read, and if it is not.
        ok, fail, info = ["VALID", "INVALID"], ["INVALID", "VALID"], ["VALID", "VALID"]
        rows: list[tuple[Record, list[str]]] = [
            ({}, ok), ({"error": ""}, ok), ({"ok": True}, ok), ({"result": "OK"}, ok), ({"status": "failed"}, fail),
            ({"ok": False}, info), ({"end": None}, info), ({"error": "reset"}, info), ({"result": "timeout"}, info),
            ({"type": "info", "end": -1}, info), ({"f": "cas", "old": None, "result": True}, ok),
            ({"f": "cas", "value": [None, 1], "result": False}, fail)]
        for more, verdicts in rows:
            told = [check(lines([operation(0, "write", 1, 1, 2) | more, operation(1, "read", read, 3, 4)]))
                    for read in (1, None)]
            self.assertEqual([text.split()[0] for text in told], verdicts, more)

    def test_operations_that_touch(self) -> None:
        for process, start, verdict in [(1, 5, "VALID"), (0, 5, "INVALID"), (0, 4, "VALID"), (1, 6, "INVALID")]:
            told = check(lines([operation(0, "write", 1, 1, 5), operation(process, "read", None, start, 9)]))
            self.assertEqual(told.split()[0], verdict, (process, start))

    def test_a_history_from_a_bug_report(self) -> None:
        self.assertRegex(check(f"```clojure\n{spellings(1)[0]}```\n"), "^INVALID")

    def test_members_that_are_not_read_are_named(self) -> None:
        Message("not-read-lost").assert_in(check(lines([operation(0, "write", 1, 1, 5, lost=True)])))

    def test_short_forms_of_elle(self) -> None:
        self.assertIn("  G1c: ", check("[{:type :ok :value [[:append :x 1] [:r :y [1]]]}\n"
                                       " {:type :ok :value [[:append :y 1] [:r :x [1]]]}]"))
        self.assertRegex(check("{:type :invoke :f :read} {:type :invoke :f :write :value 1}\n"
                               "{:type :ok :f :write :value 1} {:type :ok :f :read :value 1}"), "^VALID")

    def test_what_clojure_prints_beyond_edn(self) -> None:
        self.assertRegex(check(spellings(2)[0] + '{:process :nemesis :type :info :value [1/3 #object[A 0x1f ""]]}'), "^VALID")

    def test_a_console_with_two_runs(self) -> None:
        run = ("INFO jepsen.core: Running test:\n@0 :invoke :write :a\n@0 :info :write :a indeterminate: (broken\n"
               "\tat jepsen.util$f.invoke\n@:nemesis :info :start #object[Foo 0x1f \"x\"]\n@1 :invoke :cas [:a :b]\n"
               "@1 :fail :cas [:a :b] :refused\n@1 :invoke :read nil\n@1 :ok :read :a\n"
               "Analysis:\n1 :invoke :read nil\n1 :ok :read 7\n").replace("@", "INFO jepsen.util: ")
        self.assertEqual(check(run * 2), Message("valid-cas-register-operations"))

    def test_a_store_of_jepsen(self) -> None:
        files = {"s/a/1/history.edn": spellings(2)[0], "s/a/1/history.txt": "", "s/register/1/jepsen.log": spellings(1)[7]}
        self.assertRegex(gyre_in(files, "check", "s"), r"^VALID    s/a/1/history.edn  \(cas-register, .*\n"
                                                       r"INVALID  s/register/1/jepsen.log  \(register, ")

    def test_refusals(self) -> None:
        header = "process;f;value;start;end\n"
        rows: list[tuple[str | bytes, Message]] = [
            (gzip.compress(b"{}", mtime=0), Message("history-not-utf-8")),
            *((text.encode(encoding), Message("history-not-utf-8")) for text in spellings(2)[::6]
              for encoding in ("utf-16", "utf-16-le", "utf-16-be")),
            ("{:valid? true}", Message("results-run-give-history")),
            ("{'type': 'ok'}", Message("json-no-single-quotes")),
            ('[{"type": "ok"},\n', Message("line-file-ends-before")),
            ("0 :invoke :cas [1\n2]", Message("line-value-not-edn")),
            (header + "0;read;1;1,74E+18;2", Message("line-spreadsheet-rounded-save")),
            (header + "0;read;1;5;2", Message("line-operation-ends-before")),
            (header + "0;read;1;1s;2", Message("line-time-no-unit")),
            (header + "0;read;1;1,250;2", Message("line-time-may-decimal")),
            ("hello", Message("no-history-begins-hello"))]
        for content, sentence in rows:
            self.assertEqual(check(content), sentence)

    def test_other_text_files(self) -> None:
        # The fault is refused, in words that show that both files were read.
        faults = json.dumps([{"at": "1s", "f": "kill", "nodes": ["one"]}, {"at": "2s", "f": "strat"}], indent=2)
        for save in SAVINGS:
            told = gyre_in({"n": save("one\ntwo\n"), "f": save(faults)},
                           "test", "-w", "echo", "--bin", "true", "--nodes-file", "n", "--faults", "f")
            Message("no-fault-strat-nearest").assert_in(told)


if __name__ == "__main__":
    unittest.main()
