#!/usr/bin/python3
"""g-set on PySyncObj, a library that replicates objects with Raft. The library runs inside the adapter on each node.

    gyre test -w g-set --bin workloads/adapters/pysyncobj_set.py --node-count 3 --rate 10 --nemesis kill,partition

All operations, including reads, go through the Raft log. The log and periodic snapshots are stored in files.

--keep-votes: also writes the term and the vote to disk. Raft requires this, but PySyncObj does not do it.
"""
import json
import os
import sys
import threading

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjException, replicated

import adapter

PORT = 4321
# These did not happen; after all other failures an operation may have.
NOT_DONE = (FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.REQUEST_DENIED)


class Set(SyncObj):
    def __init__(self, node):
        self.elements = []
        names = [f"{name}:{PORT}" for name in node.names]
        super().__init__(names[node.index], [name for name in names if name != names[node.index]],
                         SyncObjConf(journalFile="journal", fullDumpFile="dump"))

    @replicated
    def add(self, element):
        self.elements.append(element)

    @replicated
    def read(self):
        return list(self.elements)


def kept(name):
    """An attribute that is written to a file when it changes. What the constructor sets it to does not count."""
    def get(self):
        return self.__dict__[name]

    def set_and_write(self, value):
        if name in self.__dict__:
            with open(f"{name}.new", "w", encoding="utf-8") as file:
                json.dump(value, file)
                file.flush()
                os.fsync(file.fileno())
            os.rename(f"{name}.new", name)
        elif os.path.exists(name):
            with open(name, encoding="utf-8") as file:
                value = json.load(file)
        self.__dict__[name] = value

    return property(get, set_and_write)


class SetThatKeepsVotes(Set):
    _SyncObj__raftCurrentTerm = kept("term")
    _SyncObj__votedForNodeId = kept("vote")


def start(node):
    """PySyncObj works as long as the thread lives that has made the object."""
    made = threading.Event()

    def live():
        node.set = (SetThatKeepsVotes if "--keep-votes" in sys.argv else Set)(node)
        made.set()
        threading.Event().wait()

    threading.Thread(target=live, daemon=True).start()
    made.wait()


class Client:
    def __init__(self, node):
        self.set = node.set

    def prepare(self):
        if not self.set.isReady():
            raise OSError("there is no leader yet")

    def call(self, method, *arguments):
        try:
            return method(*arguments, sync=True, timeout=4)
        except SyncObjException as error:
            if error.errorCode in NOT_DONE:
                raise adapter.DefiniteError(f"FAIL_REASON {error.errorCode}") from error
            raise

    def add(self, request):
        self.call(self.set.add, request["element"])

    def read(self, _):
        return {"value": self.call(self.set.read)}


adapter.main("pysyncobj", start, Client)
