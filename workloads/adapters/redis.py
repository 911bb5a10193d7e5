#!/usr/bin/env python3
"""lin-kv and lock on Redis with Sentinels: a server and a Sentinel on each node; all clients use the master.

    gyre test -w lin-kv --bin workloads/adapters/redis.py --node-count 3 --rate 20 --latency 5 --nemesis partition
    gyre test -w lock --bin workloads/adapters/redis.py --node-count 3 --rate 20 --latency 5 --nemesis pause

The first node starts as the master, the others as its replicas. When a majority of the Sentinels cannot reach the
master, they promote a replica. Redis replicates asynchronously, so a failover loses writes by design.
Servers and Sentinels save changes in their configuration files and reload them after a restart.
To leave the cluster, a node shuts down and resets the other Sentinels. If the node is the master, it triggers a failover
first.

A lock is a key that expires, as by SET NX PX, which this node renews for its clients; a counter gives the fencing tokens.

All arguments go to redis-server: -- --min-replicas-to-write 1 --min-replicas-max-lag 1
"""
import json
import os
import socket
import sys
import threading
import time

import adapter

PORT, SENTINEL_PORT = 6379, 26379
CAS = """local value = redis.call('GET', KEYS[1])
if not value then return 'absent' end
if value ~= ARGV[1] then return 'other' end
return redis.call('SET', KEYS[1], ARGV[2])"""

# Keys are the lock's holder, the last token, and the greatest that was written with. "taken" and the like mean a refusal.
LEASE_SECONDS = 2
LOCK_KEYS = ("lock", "token", "written")
ACQUIRE = """local holder = redis.call('GET', KEYS[1])
if holder and holder ~= ARGV[1] then return 'taken by ' .. holder end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return redis.call('INCR', KEYS[2])"""
IF_HOLDER = """if redis.call('GET', KEYS[1]) ~= ARGV[1] or redis.call('GET', KEYS[2]) ~= ARGV[2] then return 'expired' end
"""
RENEW = IF_HOLDER + "return redis.call('PEXPIRE', KEYS[1], ARGV[3])"
RELEASE = IF_HOLDER + "return redis.call('DEL', KEYS[1])"
WRITE = """if tonumber(redis.call('GET', KEYS[3]) or 0) > tonumber(ARGV[1]) then return 'an old token' end
redis.call('SET', KEYS[3], ARGV[1])
redis.call('SET', 'protected', ARGV[2])
return 1"""

REDIS_CONF = """port {port}
protected-mode no
appendonly yes
replica-announce-ip {address}
repl-diskless-sync-delay 0
"""
SENTINEL_CONF = """port {sentinel_port}
protected-mode no
sentinel announce-ip {address}
sentinel monitor the-master {master} {port} {majority}
sentinel down-after-milliseconds the-master 1000
sentinel failover-timeout the-master 3000
"""


def others(node):
    return [name for name in node.names if name != node.name]


def master_of(sentinel):
    """The address of the master."""
    return sentinel.call("SENTINEL", "get-master-addr-by-name", "the-master")[0]


def find_master(node):
    """The address of the master that most of the others name."""
    while True:
        named = []
        for name in others(node):
            try:
                named.append(master_of(Connection(name, SENTINEL_PORT)))
            except OSError:
                pass
        for master in named:
            if named.count(master) > len(node.names) // 2 - 1:
                return master
        time.sleep(0.5)


def configure(node):
    master = find_master(node) if node.joins else socket.gethostbyname(node.names[0])
    settings = {"port": PORT, "sentinel_port": SENTINEL_PORT, "address": socket.gethostbyname(node.name),
                "master": master, "majority": len(node.names) // 2 + 1}
    with open("redis.conf", "w", encoding="utf-8") as file:
        file.write(REDIS_CONF.format(**settings))
        if node.index > 0 or node.joins:
            file.write(f"replicaof {master} {PORT}\n")
    with open("sentinel.conf", "w", encoding="utf-8") as file:
        file.write(SENTINEL_CONF.format(**settings))


def start(node):
    first_time = not os.path.exists("redis.conf")
    if first_time:
        configure(node)
    node.run("redis-server", "redis.conf", *sys.argv[1:], roles={"MASTER MODE enabled": "leads", "Connecting to MASTER": "follows"})
    with open("redis.conf", encoding="utf-8") as file:
        if "\nreplicaof " not in file.read():
            node.send("c0", {"type": "leads"})
    if first_time:
        time.sleep(2)  # A Sentinel asks the master for its replicas at once, and then only every 10 s.
    node.run("redis-sentinel", "sentinel.conf")


class Connection:
    """The protocol of Redis, version 2."""

    def __init__(self, host, port):
        self.stream = socket.create_connection((host, port), timeout=2).makefile("rwb")

    def call(self, *words):
        request = b"*%d\r\n" % len(words)
        for word in map(str, words):
            request += b"$%d\r\n%s\r\n" % (len(word), word.encode())
        self.stream.write(request)
        self.stream.flush()
        return self.reply()

    def reply(self):
        line = self.stream.readline().decode().rstrip("\r\n")
        if not line:
            raise OSError("the connection was closed")
        kind, rest = line[0], line[1:]
        if kind == "-":  # Nothing was done: not the master, still loading, too few replicas.
            raise adapter.DefiniteError(rest)
        if kind == "$":
            return None if rest == "-1" else self.stream.read(int(rest) + 2)[:-2].decode()
        if kind == "*":
            return [self.reply() for _ in range(int(rest))]
        return rest


def renew(node, holder, token):
    """Renews a lock until it has expired or was released."""
    client = None
    while True:
        time.sleep(LEASE_SECONDS / 3)
        try:
            client = client or Client(node)
            client.on_lock(RENEW, holder, token, LEASE_SECONDS * 1000)
        except adapter.DefiniteError as error:
            if error.code == adapter.PRECONDITION_FAILED:
                return
            client = None
        except OSError:
            client = None


class Client:
    """Asks this node's Sentinel for the master, and stays with that one until something fails."""

    def __init__(self, node):
        self.node = node
        self.others = len(node.names) - 1
        self.sentinel = Connection("127.0.0.1", SENTINEL_PORT)
        master, port = self.sentinel.call("SENTINEL", "get-master-addr-by-name", "the-master")
        self.master = Connection(master, port)

    def prepare(self):
        """Waits until the Sentinel knows all it needs for a failover. It still does after a restart."""
        facts = self.sentinel.call("SENTINEL", "MASTER", "the-master")
        known = dict(zip(facts[::2], facts[1::2]))
        for what in ("num-slaves", "num-other-sentinels"):
            if int(known[what]) < self.others:
                raise OSError(f"{what} is {known[what]}")

    def leave(self, _):
        others_sentinels = [Connection(name, SENTINEL_PORT) for name in others(self.node)]
        own = socket.gethostbyname(self.node.name)
        if master_of(self.sentinel) == own:
            self.sentinel.call("SENTINEL", "FAILOVER", "the-master")
        while any(master_of(sentinel) == own for sentinel in others_sentinels):
            time.sleep(0.1)
        self.node.leaves = True
        for port in (SENTINEL_PORT, PORT):
            try:
                Connection("127.0.0.1", port).call("SHUTDOWN")
            except OSError:  # It closes the connection and does not answer.
                pass
        for sentinel in others_sentinels:
            sentinel.call("SENTINEL", "RESET", "the-master")

    def read(self, request):
        value = self.master.call("GET", request["key"])
        if value is None:
            raise adapter.DefiniteError("no such key", adapter.KEY_DOES_NOT_EXIST)
        return {"value": json.loads(value)}

    def write(self, request):
        if "token" in request:
            self.on_lock(WRITE, request["token"], json.dumps(request["value"]))
            return
        self.master.call("SET", request["key"], json.dumps(request["value"]))

    def cas(self, request):
        done = self.master.call("EVAL", CAS, 1, request["key"], json.dumps(request["from"]), json.dumps(request["to"]))
        if done != "OK":
            code = adapter.KEY_DOES_NOT_EXIST if done == "absent" else adapter.PRECONDITION_FAILED
            raise adapter.DefiniteError(done, code)

    def on_lock(self, script, *arguments):
        """What the script returns, a number; its words are why it refuses."""
        done = self.master.call("EVAL", script, len(LOCK_KEYS), *LOCK_KEYS, *arguments)
        if not done.isdigit():
            raise adapter.DefiniteError(done, adapter.PRECONDITION_FAILED)
        return int(done)

    def acquire(self, request):
        token = self.on_lock(ACQUIRE, request["holder"], LEASE_SECONDS * 1000)
        threading.Thread(target=renew, args=(self.node, request["holder"], token), daemon=True).start()
        return {"token": token}

    def release(self, request):
        self.on_lock(RELEASE, request["holder"], request["token"])


adapter.main("redis", start, Client)
