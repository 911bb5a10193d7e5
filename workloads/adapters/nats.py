#!/usr/bin/env python3
"""kafka on NATS JetStream: a server on each node, which serves that node's clients; a stream with three replicas.

    gyre test -w kafka --bin workloads/adapters/nats.py --node-count 3 --rate 20 --latency 5 --nemesis partition

The servers connect through `routes` and elect two leaders, one for JetStream and one for the stream. A killed server
restarts from its data directory. A key's messages are published to the subject log.KEY. A message's offset is its
sequence number in the stream. The subject committed.KEY holds the key's committed offset, which is updated with
compare-and-set.

All arguments go to nats-server: -- --debug
"""
import base64
import json
import os
import socket
import sys
import uuid

import adapter

CLIENT_PORT, CLUSTER_PORT = 4222, 6222
MOST_POLLED = 16  # Messages of a key in one answer.
CREATED = "stream-created"
NO_MESSAGE, WRONG_LAST_SEQUENCE = 10037, 10071  # JetStream's errors.
CONF = """server_name: {name}
listen: "127.0.0.1:{client_port}"
jetstream {{ store_dir: "{directory}", max_mem: 32MB, max_file: 64MB }}
cluster {{ name: gyre, listen: "0.0.0.0:{cluster_port}", cluster_advertise: "{name}:{cluster_port}", routes: [{routes}] }}
"""


def start(node):
    routes = ", ".join(f'"nats://{name}:{CLUSTER_PORT}"' for name in node.names)
    with open("nats.conf", "w", encoding="utf-8") as file:
        file.write(CONF.format(name=node.name, client_port=CLIENT_PORT, cluster_port=CLUSTER_PORT, routes=routes,
                               directory=os.getcwd()))
    node.run("nats-server", "--config", "nats.conf", *sys.argv[1:])


class Client:
    """A connection, with a subject of its own for answers."""

    def __init__(self, node):
        self.replicas = min(len(node.names), 3)
        self.answers = f"answers.{uuid.uuid4().hex}"
        self.last_request = 0
        self.stream = socket.create_connection(("127.0.0.1", CLIENT_PORT), timeout=2).makefile("rwb")
        self.write('CONNECT {"verbose": false, "headers": true, "no_responders": true}', f"SUB {self.answers}.* 1")

    def write(self, *lines):
        self.stream.write("".join(f"{line}\r\n" for line in lines).encode())
        self.stream.flush()

    def request(self, subject, data, header=""):
        """What is answered to a message: JSON."""
        self.last_request += 1
        answer_to = f"{self.answers}.{self.last_request}"
        header = f"NATS/1.0\r\n{header}\r\n"
        self.write(f"HPUB {subject} {answer_to} {len(header)} {len(header) + len(data)}", f"{header}{data}")
        while True:
            words = self.stream.readline().decode().split()
            if not words or words[0] == "-ERR":
                raise OSError(" ".join(words) or "the connection was closed")
            if words[0] == "PING":
                self.write("PONG")
            if words[0] in ("MSG", "HMSG"):
                content = self.stream.read(int(words[-1]) + 2)
                if words[1] != answer_to:
                    continue
                if words[0] == "HMSG":  # Status 503.
                    raise adapter.DefiniteError(f"nobody receives {subject}")
                return json.loads(content)

    def find(self, **which):
        """The number and the data of a message, or None."""
        answer = self.request("$JS.API.STREAM.MSG.GET.all", json.dumps(which))
        if "error" in answer:
            if answer["error"]["err_code"] == NO_MESSAGE:
                return None
            raise OSError(answer["error"])
        return answer["message"]["seq"], json.loads(base64.b64decode(answer["message"]["data"]))

    def prepare(self):
        """Creates the stream, once for each node; it does nothing if the stream is there."""
        if os.path.exists(CREATED):
            self.find(seq=1)  # Is it there again?
            return
        stream = {"name": "all", "subjects": ["log.*", "committed.*"], "num_replicas": self.replicas, "storage": "file"}
        answer = self.request("$JS.API.STREAM.CREATE.all", json.dumps(stream))
        if "error" in answer:
            raise OSError(answer["error"])
        open(CREATED, "w", encoding="utf-8").close()

    def publish(self, subject, value, header=""):
        """The number of the message in the stream, or None if the header's condition is not met."""
        answer = self.request(subject, json.dumps(value), header)
        if "error" in answer:
            if answer["error"].get("err_code") == WRONG_LAST_SEQUENCE:
                return None
            raise OSError(answer["error"])
        return answer["seq"]

    def send(self, request):
        return {"offset": self.publish(f"log.{request['key']}", request["msg"])}

    def poll(self, request):
        polled = {}
        for key, offset in request["offsets"].items():
            polled[key] = []
            while len(polled[key]) < MOST_POLLED:
                found = self.find(seq=offset, next_by_subj=f"log.{key}")
                if found is None:
                    break
                polled[key].append(found)
                offset = found[0] + 1
        return {"msgs": polled}

    def commit_offsets(self, request):
        for key, offset in request["offsets"].items():
            subject, done = f"committed.{key}", None
            while done is None:
                number, committed = self.find(last_by_subj=subject) or (0, -1)
                if committed >= offset:
                    break
                done = self.publish(subject, offset, f"Nats-Expected-Last-Subject-Sequence: {number}\r\n")

    def list_committed_offsets(self, request):
        found = {key: self.find(last_by_subj=f"committed.{key}") for key in request["keys"]}
        return {"offsets": {key: message[1] for key, message in found.items() if message}}


adapter.main("nats", start, Client)
