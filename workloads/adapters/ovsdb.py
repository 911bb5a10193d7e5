#!/usr/bin/env python3
"""lin-kv on OVSDB, the database of Open vSwitch, as a cluster: a server on each node, which serves that node's clients.

    gyre test -w lin-kv --bin workloads/adapters/ovsdb.py --node-count 3 --rate 20 --latency 5 --nemesis partition

A register is a row. OVSDB promises that transactions which write are linearizable, at any server. So each read also writes
a marker to another table.

--read-only: reads write no marker, so they may be stale, as OVSDB's manual says.
All other arguments go to ovsdb-server.
"""
import json
import os
import socket
import subprocess
import sys
import uuid

import adapter

CLIENT_PORT, PEER_PORT = 6640, 6641
DATABASE = "registers"
TABLES = {
    "register": {"columns": {"key": {"type": "string"}, "value": {"type": "integer"}}, "indexes": [["key"]], "isRoot": True},
    "last_read": {"columns": {"mark": {"type": "string"}}, "isRoot": True},
}
read_only = "--read-only" in sys.argv
server_arguments = [argument for argument in sys.argv[1:] if argument != "--read-only"]


def peer_address(name):
    return f"tcp:{socket.gethostbyname(name)}:{PEER_PORT}"


def start(node):
    if not os.path.exists("data"):
        with open("schema", "w", encoding="utf-8") as file:
            json.dump({"name": DATABASE, "version": "1.0.0", "tables": TABLES}, file)
        own = peer_address(node.name)
        made = ["create-cluster", "data", "schema", own] if node.index == 0 else [
            "join-cluster", "data", DATABASE, own, *(peer_address(name) for name in node.names if name != node.name)]
        subprocess.run(["ovsdb-tool", *made], stdout=sys.stderr, check=True)
    node.run("ovsdb-server", f"--remote=ptcp:{CLIENT_PORT}:0.0.0.0", f"--unixctl={os.getcwd()}/control", "-vconsole:info",
             *server_arguments, "data", roles={"elected leader": "leads", "is leader for term": "follows"})


def where(key):
    return [["key", "==", str(key)]]


class Client:
    """JSON-RPC, as RFC 7047 has it: objects that follow one another on a connection."""

    def __init__(self, node):
        self.socket = socket.create_connection((node.name, CLIENT_PORT), timeout=5)
        self.received = ""

    def send(self, message):
        self.socket.sendall(json.dumps(message).encode())

    def receive(self):
        while True:
            try:
                message, end = json.JSONDecoder().raw_decode(self.received)
                self.received = self.received[end:]
                return message
            except json.JSONDecodeError as error:
                more = self.socket.recv(65536).decode()
                if not more:
                    raise OSError("the connection was closed") from error
                self.received += more

    def transact(self, *operations):
        """The results of the operations, each on the table of registers unless it names another."""
        self.send({"id": 1, "method": "transact",
                   "params": [DATABASE, *({"table": "register", **operation} for operation in operations)]})
        while True:
            message = self.receive()
            if message.get("method") == "echo":  # The server asks whether the client is alive.
                self.send({"id": message["id"], "result": message["params"], "error": None})
            elif message["error"] is not None:
                raise OSError(str(message["error"]))
            else:
                return message["result"]

    def change(self, *operations):
        results = self.transact(*operations)
        for result in results:
            if result and "error" in result:
                raise OSError(str(result))
        return results

    def prepare(self):
        self.find("any")

    def find(self, key):
        marks = [] if read_only else [
            {"op": "delete", "table": "last_read", "where": []},
            {"op": "insert", "table": "last_read", "row": {"mark": str(uuid.uuid4())}}]
        rows = self.change({"op": "select", "where": where(key), "columns": ["value"]}, *marks)[0]["rows"]
        return rows[0]["value"] if rows else None

    def read(self, request):
        value = self.find(request["key"])
        if value is None:
            raise adapter.DefiniteError("no such key", adapter.KEY_DOES_NOT_EXIST)
        return {"value": value}

    def write(self, request):
        self.change({"op": "delete", "where": where(request["key"])},
                    {"op": "insert", "row": {"key": str(request["key"]), "value": request["value"]}})

    def cas(self, request):
        if self.read(request)["value"] != request["from"]:
            raise adapter.DefiniteError("another value", adapter.PRECONDITION_FAILED)
        results = self.transact(
            {"op": "wait", "timeout": 0, "where": where(request["key"]), "columns": ["value"], "until": "==",
             "rows": [{"value": request["from"]}]},
            {"op": "update", "where": where(request["key"]), "row": {"value": request["to"]}})
        if (results[0] or {}).get("error") == "timed out":
            raise adapter.DefiniteError("changed meanwhile", adapter.TXN_CONFLICT)
        if any(result and "error" in result for result in results):
            raise OSError(str(results))


adapter.main("ovsdb", start, Client)
