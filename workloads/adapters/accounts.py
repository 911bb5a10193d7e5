"""The bank workload, for any server that has transactions.

Keys are read one by one, and a transfer writes balances computed from its reads. Only the server's isolation keeps the
total correct. Adapters import this module lazily, so that other workloads do not pay for the import.
"""
from __future__ import annotations

from typing import Any, Callable, Protocol, TypeVar

import adapter

ACCOUNTS = range(5)
OPENING_BALANCE = 20  # The balance of an unwritten account, so accounts need no setup.
Result = TypeVar("Result")


class Client(Protocol):
    def transact(self, work: Callable[[], Result], writes: bool) -> Result:
        """Calls `work` in a transaction, and commits. Raises DefiniteError if that will never happen."""

    def micro_operation(self, f: str, key: int, value: int | None) -> list[Any]:
        """Reads ("r") or writes ("w") in that transaction, and returns [f, key, value]."""


def balance(client: Client, account: int) -> int:
    found = client.micro_operation("r", account, None)[2]
    return OPENING_BALANCE if found is None else int(found)


def read(client: Client) -> dict[str, list[int]]:
    return {"balances": client.transact(lambda: [balance(client, account) for account in ACCOUNTS], writes=False)}


def transfer(client: Client, request: dict[str, int]) -> None:
    def move() -> bool:
        changes = {request["from"]: -request["amount"], request["to"]: request["amount"]}
        balances = {account: balance(client, account) + change for account, change in changes.items()}
        if balances[request["from"]] < 0:
            return False
        for account in sorted(balances):  # A consistent lock order prevents deadlocks.
            client.micro_operation("w", account, balances[account])
        return True

    if not client.transact(move, writes=True):
        raise adapter.DefiniteError("too little", adapter.PRECONDITION_FAILED)  # type: ignore[no-untyped-call]
