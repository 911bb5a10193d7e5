#!/usr/bin/python3
"""An echo node that asserts something of each request, and writes it as its first argument says: to stderr, or to the file
that the SDKs of Antithesis are given, opened as the one of that language opens it."""

import ctypes
import json
import os
import sys

HOW = sys.argv[1]
PATH = os.environ.get("ANTITHESIS_SDK_LOCAL_OUTPUT")


def opened():
    if HOW == "go":
        file = os.open(PATH, os.O_RDWR | os.O_CREAT, 0o644)
        os.ftruncate(file, 0)
        return lambda line: os.write(file, (line + "\n").encode())
    if HOW == "c++":  # By the C library, which nobody asks to flush.
        libc = ctypes.CDLL(None)
        libc.fopen.restype = ctypes.c_void_p
        file = ctypes.c_void_p(libc.fopen(PATH.encode(), b"w"))
        return lambda line: libc.fprintf(file, b"%s\n", line.encode())
    if HOW == "java":
        def append(line):
            with open(PATH, "a", encoding="utf-8") as file:
                file.write(line + "\n")
        return append
    if HOW == "python":  # As if nobody read its stdout.
        print(f'Assertion output will be sent to: "{PATH}"\n', flush=True)
    if HOW == "javascript":
        print("Failed to load libvoidstar at /usr/lib/libvoidstar.so, falling back...", flush=True)
    if HOW == "damaged":
        return lambda line: print(line[:-20], file=sys.stderr, flush=True)
    file = sys.stderr if HOW == "stderr" else open(PATH, "w", encoding="utf-8")
    return lambda line: print(line, file=file, flush=True)


write = opened()


def check(kind, condition, message, **details):
    write(json.dumps({"antithesis_assert": {
        "hit": True, "must_hit": True, "assert_type": kind, "condition": condition, "message": message, "id": message,
        "location": {"file": __file__, "begin_line": 1, "function": "", "class": ""}, "details": details}}))


asked = 0
for text in sys.stdin:
    request = json.loads(text)
    body = request["body"]
    if body["type"] == "echo":
        asked += 1
        check("sometimes", asked == 3, "three requests")
        check("sometimes", asked == 1000, "a thousand requests")
        check("always", asked != 4 or request["dest"] != "n2", "fewer than four requests", asked=asked)
    reply = dict(body, type=body["type"] + "_ok", in_reply_to=body["msg_id"])
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
