#!/usr/bin/env python3
"""A bank whose balances are one value of the service lin-kv. A transfer reads them, and replaces them by cas.

Wrong on purpose with `--bug NAME`; each is found within the 20 seeds of

    gyre sweep -w bank --bin bank.py --seeds 1-20 --rate 100 --time-limit 20 --latency 10 -- --bug NAME

checks-once: does not look at the balance again when it repeats a transfer that conflicted
reads-one-by-one: reads each account at another moment
two-steps: takes the money in one cas, and gives it in another
"""
from typing import Any

from bug import chosen_bug
from node import Node, RPCError

FIRST_BALANCES = [20] * 5
NO_KEY, PRECONDITION_FAILED = 20, 22

bug = chosen_bug("checks-once", "reads-one-by-one", "two-steps")
node = Node()


def balances() -> list[int]:
    try:
        return list(node.rpc("lin-kv", {"type": "read", "key": "balances"})["value"])
    except RPCError as error:
        if error.code != NO_KEY:
            raise
        return FIRST_BALANCES


def book(changes: dict[int, int]) -> None:
    checks = True
    while True:
        old = balances()
        new = [balance + changes.get(account, 0) for account, balance in enumerate(old)]
        if checks and any(new[account] < 0 and change < 0 for account, change in changes.items()):
            raise RPCError(PRECONDITION_FAILED, "the account has too little")
        checks = bug != "checks-once"
        try:
            node.rpc("lin-kv", {"type": "cas", "key": "balances", "from": old, "to": new, "create_if_not_exists": True})
            return
        except RPCError as error:
            if error.code != PRECONDITION_FAILED:
                raise


def transfer(request: dict[str, Any]) -> dict[str, Any]:
    body = request["body"]
    debit, credit = {body["from"]: -body["amount"]}, {body["to"]: body["amount"]}
    for changes in [debit, credit] if bug == "two-steps" else [debit | credit]:
        book(changes)
    return {"type": "transfer_ok"}


def read(_: dict[str, Any]) -> dict[str, Any]:
    if bug == "reads-one-by-one":
        return {"type": "read_ok", "balances": [balances()[account] for account in range(len(FIRST_BALANCES))]}
    return {"type": "read_ok", "balances": balances()}


node.on("transfer")(transfer)
node.on("read")(read)
node.run()
