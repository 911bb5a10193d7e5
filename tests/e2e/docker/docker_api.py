"""A small client of Docker's API, for the tests that run inside the simulation."""

import http.client
import io
import json
import os
import socket
import struct
import tarfile
import time
import urllib.parse

ADDRESS = urllib.parse.urlparse(os.environ["DOCKER_HOST"])


class Response:
    def __init__(self, raw):
        self.status, self.headers, self.body = raw.status, raw.headers, raw.read()
        self.json = json.loads(self.body) if self.body and "json" in raw.headers.get("Content-Type", "") else None

    def streams(self):
        """The stdout and the stderr of a multiplexed body."""
        parts, rest = {1: b"", 2: b""}, self.body
        while rest:
            stream, size = struct.unpack(">BxxxI", rest[:8])
            parts[stream] += rest[8:8 + size]
            rest = rest[8 + size:]
        return parts[1].decode(), parts[2].decode()


def call(method, target, body=None, **query):
    connection = http.client.HTTPConnection(ADDRESS.hostname, ADDRESS.port)
    is_json = isinstance(body, dict)
    connection.request(method, f"/v1.41{target}?{urllib.parse.urlencode(query)}", json.dumps(body) if is_json else body,
                       {"Content-Type": "application/json" if is_json else "application/x-tar"})
    response = Response(connection.getresponse())
    connection.close()
    if os.environ.get("PRINT_RESPONSES"):
        print("\nresponse", json.dumps([method, target, response.status, response.json]), flush=True)
    return response


def tar(files):
    """An archive. A value is a file's content as bytes, or the target of a symbolic link as a text."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for name, value in files.items():
            entry = tarfile.TarInfo(name)
            entry.mode, entry.uid = 0o750, 65534
            if isinstance(value, str):
                entry.type, entry.linkname = tarfile.SYMTYPE, value
            else:
                entry.size = len(value)
            archive.addfile(entry, None if isinstance(value, str) else io.BytesIO(value))
    return out.getvalue()


def wait_for(condition, seconds=30):
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.05)
    return value


class Container:
    def __init__(self, script="exec sleep 1000", name="", host=None, **config):
        body = {"Image": "busybox", "Cmd": ["sh", "-c", script], "HostConfig": host or {}, **config}
        created = call("POST", "/containers/create", body, name=name)
        assert created.status == 201, created.body
        self.id = created.json["Id"]

    def call(self, method, action, body=None, **query):
        return call(method, f"/containers/{self.id}/{action}".rstrip("/"), body, **query)

    def do(self, action, **query):
        response = self.call("POST", action, **query)
        assert response.status == 204, response.body
        return self

    def inspect(self):
        return self.call("GET", "json").json

    def logs(self, **query):
        return self.call("GET", "logs", stdout=1, stderr=1, **query).streams()

    def wait(self):
        return self.call("POST", "wait").json["StatusCode"]

    def run(self, script, **options):
        """Returns the exit status, stdout and stderr."""
        body = {"Cmd": ["sh", "-c", script], "AttachStdout": True, "AttachStderr": True, **options}
        process = self.call("POST", "exec", body).json["Id"]
        streams = call("POST", f"/exec/{process}/start", {}).streams()
        return (call("GET", f"/exec/{process}/json").json["ExitCode"], *streams)

    def port(self, inner):
        return int(self.inspect()["NetworkSettings"]["Ports"][inner][0]["HostPort"])


def start_redis(**config):
    redis = Container(Image="redis:7", Cmd=None, host={"PublishAllPorts": True, **config.pop("host", {})}, **config)
    redis.do("start")
    wait_for(lambda: "Ready to accept" in redis.logs()[0])
    return redis


def connect(redis):
    connection = socket.create_connection(("localhost", redis.port("6379/tcp")), timeout=2)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def ask(connection, *words):
    connection.sendall(f"*{len(words)}\r\n".encode() + "".join(f"${len(w)}\r\n{w}\r\n" for w in words).encode())
    return connection.recv(1000).decode().split("\r\n")[-2]
