#!/usr/bin/python3
"""A compare-and-set register for Jepsen's histories. The arguments are as for `gyre check -w cas-register`.

usage: register.py INITIAL NIL-READ
"""

import json
import sys

import gyre


class Register(gyre.Workload):
    initial = json.loads(sys.argv[1])

    def step(self, value, op):
        if op["f"] == "write":
            return op["value"], gyre.ANY
        if op["f"] == "cas":
            return (op["value"][1], gyre.ANY) if value == op["value"][0] else (value, "a failure")
        return value, gyre.ANY if sys.argv[2] == "any" and op.get("result") is None else value


gyre.main(Register)
