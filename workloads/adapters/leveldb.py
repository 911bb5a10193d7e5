#!/usr/bin/python3
"""g-set on LevelDB, an embedded key-value store. The library runs inside the adapter, so use one node.

    gyre test -w g-set --bin workloads/adapters/leveldb.py --node-count 1 --rate 20 --nemesis kill,power

Each element is a key with a value of 1,000 bytes. Every write is synced.
"""
import functools
from typing import Any

import plyvel

import adapter

VALUE = b"x" * 1000


@functools.cache
def database() -> Any:
    return plyvel.DB("data", create_if_missing=True)


class Client:
    def __init__(self, _node: object) -> None:
        self.db = database()

    def prepare(self) -> None:
        pass

    def add(self, request: dict[str, int]) -> None:
        self.db.put(str(request["element"]).encode(), VALUE, sync=True)

    def read(self, _request: object) -> dict[str, list[int]]:
        return {"value": [int(key) for key in self.db.iterator(include_value=False)]}


adapter.main("leveldb", lambda _node: None, Client)  # type: ignore[no-untyped-call]
