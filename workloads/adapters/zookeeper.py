#!/usr/bin/env python3
"""lin-kv on ZooKeeper: a server on each node, which serves that node's clients.

    gyre test -w lin-kv --bin workloads/adapters/zookeeper.py --node-count 3 --rate 20 --latency 5 --nemesis partition

The membership is static (server.N in zoo.cfg). A killed server restarts from its data directory. A key is a znode.
A read calls `sync` first, so that the server catches up with the leader. A cas compares the znode's
version.

--no-sync: each server serves reads from its local state, so reads may be stale.
--write-first: instead of `sync`, a read first writes a separate znode. That needs a majority, so reads are linearizable.
"""
import json
import os
import socket
import struct
import sys

import adapter

CLIENT_PORT = 2181
JAR, LOGGER_JAR = "/usr/share/java/zookeeper.jar", "/usr/share/java/slf4j-simple.jar"
CONF = """dataDir={directory}/data
clientPort={port}
tickTime=500
initLimit=10
syncLimit=4
admin.enableServer=false
preAllocSize=1024
"""
sync = "--no-sync" not in sys.argv
write_first = "--write-first" in sys.argv

# Operations and errors of the protocol.
CREATE, GET_DATA, SET_DATA, SYNC = 1, 4, 5, 9
NO_NODE, BAD_VERSION, NODE_EXISTS = -101, -103, -110
ANY_VERSION = -1


def start(node):
    os.makedirs("data", exist_ok=True)
    with open("data/myid", "w", encoding="utf-8") as file:
        file.write(str(node.index + 1))
    with open("zoo.cfg", "w", encoding="utf-8") as file:
        file.write(CONF.format(directory=os.getcwd(), port=CLIENT_PORT))
        for number, name in enumerate(node.names, 1):
            file.write(f"server.{number}={name}:2888:3888\n")
    os.stat(JAR)  # FileNotFoundError if the package is missing.
    node.run("java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dzookeeper.jmx.log4j.disable=true",
             "-cp", f"{JAR}:{LOGGER_JAR}", "org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg",
             roles={"QuorumPeer - LEADING": "leads", "QuorumPeer - FOLLOWING": "follows", "QuorumPeer - LOOKING": "follows"})


def field(data):
    """Strings, byte arrays and packets all begin with their length."""
    return struct.pack(">i", len(data)) + data


def encoded(value):
    return json.dumps(value).encode()


def path_of(request):
    return f"/{request['key']}".encode()


class Client:
    """A session. The protocol is Jute's: fields one after the other, numbers in network order."""

    def __init__(self, _):
        self.stream = socket.create_connection(("127.0.0.1", CLIENT_PORT), timeout=5).makefile("rwb")
        self.last_id = 0
        # Protocol version, last transaction seen, time-out of the session in ms, its id, its password.
        self.send(struct.pack(">iqiq", 0, 0, 10000, 0) + field(bytes(16)))
        self.receive()

    def send(self, packet):
        self.stream.write(field(packet))
        self.stream.flush()

    def receive(self):
        length = self.stream.read(4)
        if len(length) < 4:
            raise OSError("the connection was closed")
        return self.stream.read(struct.unpack(">i", length)[0])

    def call(self, operation, *fields):
        """The error, 0 if there is none, and the fields of the reply."""
        self.last_id += 1
        self.send(struct.pack(">ii", self.last_id, operation) + b"".join(fields))
        reply = self.receive()
        _, _, error = struct.unpack(">iqi", reply[:16])  # The request's id, the last transaction, the error.
        if error not in (0, NO_NODE, BAD_VERSION, NODE_EXISTS):
            raise OSError(f"error {error}")
        return error, reply[16:]

    def create(self, path, data):
        everybody = struct.pack(">ii", 1, 31) + field(b"world") + field(b"anyone")  # One entry: all permissions.
        return self.call(CREATE, field(path), field(data), everybody, struct.pack(">i", 0))[0]

    def set(self, path, data, version):
        return self.call(SET_DATA, field(path), field(data), struct.pack(">i", version))[0]

    def put(self, path, data):
        error = self.set(path, data, ANY_VERSION)
        if error == NO_NODE:
            error = self.create(path, data)
        if error == NODE_EXISTS:  # By another client, a moment ago.
            error = self.set(path, data, ANY_VERSION)
        if error != 0:
            raise OSError(f"error {error}")

    def get(self, path):
        """The data and their version."""
        if write_first:
            self.put(b"/reads", b"")
        elif sync:
            self.call(SYNC, field(path))
        error, reply = self.call(GET_DATA, field(path), b"\0")
        if error == NO_NODE:
            raise adapter.DefiniteError("no such key", adapter.KEY_DOES_NOT_EXIST)
        end = 4 + struct.unpack(">i", reply[:4])[0]
        # Behind the data come the ids of two transactions, two times, and the version.
        return reply[4:end], struct.unpack(">i", reply[end + 32:end + 36])[0]

    def prepare(self):
        self.call(SYNC, field(b"/"))

    def read(self, request):
        return {"value": json.loads(self.get(path_of(request))[0])}

    def write(self, request):
        self.put(path_of(request), encoded(request["value"]))

    def cas(self, request):
        path = path_of(request)
        data, version = self.get(path)
        if data != encoded(request["from"]):
            raise adapter.DefiniteError("another value", adapter.PRECONDITION_FAILED)
        if self.set(path, encoded(request["to"]), version) != 0:
            raise adapter.DefiniteError("changed meanwhile", adapter.TXN_CONFLICT)


adapter.main("zookeeper", start, Client)
