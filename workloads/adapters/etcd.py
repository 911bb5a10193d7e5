#!/usr/bin/env python3
"""lin-kv, lock, bank, long-fork and txn-list-append on etcd: a member on each node, which serves that node's clients.

    gyre test -w lin-kv --bin workloads/adapters/etcd.py --node-count 3 --rate 20 --latency 5 --nemesis partition
    gyre test -w lock --bin workloads/adapters/etcd.py --node-count 3 --rate 20 --latency 5 --nemesis pause
    gyre test -w lin-kv --bin workloads/adapters/etcd.py --node-count 3 --rate 20 --latency 5 --nemesis member

The cluster is bootstrapped with --initial-cluster. A killed member restarts from its data directory. To leave or join, a
member has another member change the membership. Requests go through etcd's JSON gateway.

A lock is a key with a lease, which this node keeps alive for its clients, as etcd's client library does. The revision at
which the key was written is the fencing token.

A transaction reads all keys at the revision of its first read. It sends its writes at the end, in one `txn` of etcd, on
the condition that none of the keys it read has changed.

--serializable: each member serves reads from its local state, so reads may be stale.
--unfenced: writes under the lock do not check the fencing token.
All other arguments go to etcd: -- --heartbeat-interval 50 --election-timeout 500
"""
import binascii
import json
import os
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable

import adapter

CLIENT_PORT, PEER_PORT = 2379, 2380
LEASE_SECONDS = 2
LOCK, PROTECTED = "lock", "protected"  # Keys.
ANY = -1  # Less than every revision.
leases = {}  # Of this node's clients, by holder.
serializable = "--serializable" in sys.argv
unfenced = "--unfenced" in sys.argv
etcd_arguments = [argument for argument in sys.argv[1:] if argument not in ("--serializable", "--unfenced")]


def peer_url(name):
    return f"http://{name}:{PEER_PORT}"


def ask_others(node, question):
    """Puts a question to the others' servers in turn, until one has answered."""
    while True:
        for name in node.names:
            try:
                if name != node.name:
                    return question(Client(node, name))
            except OSError as error:
                print(f"{name} does not help: {error!r}", file=sys.stderr, flush=True)
        time.sleep(0.5)


def contradicts(node, name):
    """Whether a server answers that this node is no member."""
    try:
        return peer_url(node.name) not in Client(node, name).members()
    except OSError:
        return False


def join(client):
    """Has the server's cluster take in this node, and returns all members. Each must know it when etcd starts."""
    url = peer_url(client.node.name)
    members = client.members()
    if url not in members:  # It is there if the answer to an earlier question got lost.
        client.call("cluster/member/add", {"peerURLs": [url]})
        members = client.members()
    others = [name for name in client.node.names if name != client.node.name]
    while any(contradicts(client.node, name) for name in others):
        time.sleep(0.1)
    return members


def start(node):
    if os.path.exists("leaves") and peer_url(node.name) not in ask_others(node, Client.members):
        subprocess.run(["rm", "-r", "data"], check=True)  # It had left when it was killed.
        os.remove("leaves")
        node.joins = True
    members = ask_others(node, join) if node.joins else [peer_url(name) for name in node.names]
    node.run("etcd", "--name", node.name, "--data-dir", "data",
             "--initial-cluster", ",".join(f"{name}={url}" for name in node.names for url in members if url == peer_url(name)),
             "--initial-cluster-state", "existing" if node.joins else "new",
             "--initial-advertise-peer-urls", peer_url(node.name),
             "--listen-peer-urls", f"http://0.0.0.0:{PEER_PORT}",
             "--advertise-client-urls", f"http://{node.name}:{CLIENT_PORT}",
             "--listen-client-urls", f"http://0.0.0.0:{CLIENT_PORT}",
             "--logger", "zap", "--log-outputs", "stderr", *etcd_arguments,
             roles={"became leader": "leads", "became follower": "follows"})


def encoded(value):
    return binascii.b2a_base64(json.dumps(value).encode(), newline=False).decode()


def decoded(found):
    return json.loads(binascii.a2b_base64(found["value"]))


def keep_alive(lease):
    """Renews a lease until it has expired or was revoked."""
    client = None
    while True:
        try:
            client = client or Client(None)
            if "TTL" not in client.call("lease/keepalive", {"ID": lease})["result"]:
                return
        except OSError:
            client = None
        time.sleep(LEASE_SECONDS / 3)


class Connection:
    """As much of HTTP/1.1 as etcd's gateway needs. Importing http.client would cost a start more than etcd does."""

    def __init__(self, server):
        self.host = f"{server}:{CLIENT_PORT}"
        # As bytes, the name needs no codec.
        self.socket = socket.create_connection((server.encode(), CLIENT_PORT), timeout=5)
        self.answers = self.socket.makefile("rb")

    def post(self, path, text):
        """The status and the text of the answer."""
        self.socket.sendall(f"POST {path} HTTP/1.1\r\nHost: {self.host}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
        status = int(self.line().split()[1])
        headers = dict(line.lower().partition(b": ")[::2] for line in iter(self.line, b""))
        if b"content-length" in headers:
            return status, self.take(int(headers[b"content-length"])).decode()
        answer = b""
        while size := int(self.line(), 16):  # In chunks.
            answer += self.take(size)
            self.line()
        while self.line():  # Trailers.
            pass
        return status, answer.decode()

    def line(self):
        line = self.answers.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the connection was closed")
        return line[:-2]

    def take(self, size):
        part = self.answers.read(size)
        if len(part) < size:
            raise OSError("the connection was closed")
        return part


class Client:
    def __init__(self, node, server="127.0.0.1"):
        self.node = node
        self.connection = Connection(server)
        # The present transaction: its revision, 0 before it has read; when what it has read was written; its writes.
        self.snapshot, self.seen, self.written = 0, {}, {}

    def call(self, path, body):
        status, text = self.connection.post(f"/v3/{path}", json.dumps(body))
        if status != 200:  # "request timed out" and the like: it may have happened.
            raise OSError(text)
        return json.loads(text)

    def prepare(self):
        self.call("kv/range", {"key": encoded("any")})

    def members(self):
        """Their IDs by the URLs at which they reach each other."""
        return {url: member["ID"] for member in self.call("cluster/member/list", {})["members"] for url in member["peerURLs"]}

    def leave(self, _):
        def remove(other):
            own = other.members().get(peer_url(self.node.name))
            if own is not None:  # Else the answer to an earlier question got lost.
                other.call("cluster/member/remove", {"ID": own})

        with open("leaves", "w", encoding="utf-8"):
            self.node.leaves = True
        ask_others(self.node, remove)

    def find(self, key):
        """The key's value and when it was written; None and 0 if there is none."""
        found = self.call("kv/range", {"key": encoded(key)}).get("kvs")
        return (decoded(found[0]), int(found[0]["mod_revision"])) if found else (None, 0)

    def change(self, key, revision, operation):
        """Does it if the key was last written at that revision, 0 if never. The new revision, or None."""
        done = self.call("kv/txn", {
            "compare": [{"key": encoded(key), "target": "MOD", "mod_revision": revision,
                         "result": "GREATER" if revision == ANY else "EQUAL"}],
            "success": [operation]})
        return int(done["header"]["revision"]) if done.get("succeeded") else None

    def transfer(self, request: dict) -> None:
        import accounts
        accounts.transfer(self, request)

    def txn(self, request):
        writes = any(f != "r" for f, _, _ in request["txn"])
        return {"txn": self.transact(lambda: [self.micro_operation(*each) for each in request["txn"]], writes)}

    def transact(self, work: Callable[[], object], writes: bool) -> object:
        self.snapshot, self.seen, self.written = 0, {}, {}
        try:
            done = work()
        except OSError as error:  # No write has been sent.
            raise adapter.DefiniteError(repr(error)) from error
        unchanged = [{"key": encoded(key), "target": "MOD", "result": "EQUAL", "mod_revision": revision}
                     for key, revision in self.seen.items()]
        puts = [{"request_put": {"key": encoded(key), "value": encoded(value)}} for key, value in self.written.items()]
        if puts and not self.call("kv/txn", {"compare": unchanged, "success": puts}).get("succeeded"):
            raise adapter.DefiniteError("changed meanwhile", adapter.TXN_CONFLICT)
        return done

    def get(self, key: int) -> object:
        if key in self.written:
            return self.written[key]
        answer = self.call("kv/range", {"key": encoded(key), "revision": self.snapshot, "serializable": serializable})
        self.snapshot = self.snapshot or answer["header"]["revision"]
        found = answer.get("kvs")
        self.seen[key] = found[0]["mod_revision"] if found else 0
        return decoded(found[0]) if found else None

    def micro_operation(self, f: str, key: int, value: object) -> list:
        if f == "r":
            return [f, key, self.get(key)]
        self.written[key] = value if f == "w" else [*(self.get(key) or []), value]
        return [f, key, value]

    def read(self, request):
        if "key" not in request:  # The bank's.
            import accounts
            return accounts.read(self)
        found = self.call("kv/range", {"key": encoded(request["key"]), "serializable": serializable}).get("kvs")
        if not found:
            raise adapter.DefiniteError("no such key", adapter.KEY_DOES_NOT_EXIST)
        return {"value": decoded(found[0])}

    def write(self, request):
        if "token" in request:
            return self.write_protected(request)
        self.call("kv/put", {"key": encoded(request["key"]), "value": encoded(request["value"])})

    def cas(self, request):
        key = encoded(request["key"])
        done = self.call("kv/txn", {
            "compare": [{"key": key, "target": "VALUE", "result": "EQUAL", "value": encoded(request["from"])}],
            "success": [{"request_put": {"key": key, "value": encoded(request["to"])}}],
            "failure": [{"request_range": {"key": key}}]})
        if not done.get("succeeded"):
            found = done["responses"][0]["response_range"].get("kvs")
            code = adapter.PRECONDITION_FAILED if found else adapter.KEY_DOES_NOT_EXIST
            raise adapter.DefiniteError("another value" if found else "no such key", code)

    def acquire(self, request):
        holder, revision = self.find(LOCK)
        if holder not in (None, request["holder"]):
            raise adapter.DefiniteError(f"{holder} has the lock", adapter.PRECONDITION_FAILED)
        lease = self.call("lease/grant", {"TTL": LEASE_SECONDS})["ID"]
        token = self.change(LOCK, revision, {
            "request_put": {"key": encoded(LOCK), "value": encoded(request["holder"]), "lease": lease}})
        if token is None:
            raise adapter.DefiniteError("another client was faster", adapter.PRECONDITION_FAILED)
        threading.Thread(target=keep_alive, args=(lease,), daemon=True).start()
        self.end_lease(request["holder"])  # Of a lock that the client did not know to have.
        leases[request["holder"]] = lease
        return {"token": token}

    def end_lease(self, holder):
        if holder in leases:
            self.call("lease/revoke", {"ID": leases.pop(holder)})

    def release(self, request):
        if self.change(LOCK, request["token"], {"request_delete_range": {"key": encoded(LOCK)}}) is None:
            raise adapter.DefiniteError("the lease has expired", adapter.PRECONDITION_FAILED)
        self.end_lease(request["holder"])

    def write_protected(self, request):
        last, revision = self.find(PROTECTED)
        if unfenced:
            revision = ANY
        elif last is not None and last["token"] > request["token"]:
            raise adapter.DefiniteError(f"token {last['token']} has been used", adapter.PRECONDITION_FAILED)
        operation = {"request_put": {"key": encoded(PROTECTED), "value": encoded(request)}}
        if self.change(PROTECTED, revision, operation) is None:
            raise adapter.DefiniteError("changed meanwhile", adapter.TXN_CONFLICT)


adapter.main("etcd", start, Client)
