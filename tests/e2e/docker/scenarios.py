"""Tests with containers, for docker_test.py. The argument names one of them."""

import os
import socket
import subprocess
import sys
import tempfile
import threading
import time

from docker_api import Container, ask, call, connect, start_redis, wait_for


def try_once(redis, *words):
    try:
        with connect(redis) as connection:
            return ask(connection, *words)
    except (OSError, IndexError):
        return None


def pings():
    """Passes under any fault."""
    redis = start_redis()
    for _ in range(30):
        wait_for(lambda: try_once(redis, "PING") == "+PONG")


def counter():
    """Retries after errors, but Redis saves nothing."""
    redis = start_redis()
    for expected in range(1, 30):
        assert int(wait_for(lambda: try_once(redis, "INCR", "visits"))[1:]) >= expected, "the counter went back"


def restart():
    redis = start_redis(name="cache")
    ask(connect(redis), "SET", "order", "paid")
    redis.do("pause").do("unpause").do("restart", t=0)
    wait_for(lambda: redis.logs()[0].count("Ready to accept") == 2)
    try:
        assert ask(connect(redis), "GET", "order") == "paid", "the order is lost"
    finally:
        redis.do("stop").call("DELETE", "")


def deadline():
    """dockertest's Resource.Expire sends a harmless stop signal now, and lets the engine kill the container later."""
    redis = start_redis(StopSignal="SIGWINCH")
    threading.Thread(target=lambda: redis.do("stop", t=20), daemon=True).start()
    time.sleep(2)
    for _ in range(30):
        wait_for(lambda: try_once(redis, "PING"))
    time.sleep(20)
    assert not redis.inspect()["State"]["Running"]


def other_owner():
    assert Container("chown 999 /tmp").do("start").wait() == 0


def fault_by_alias():
    call("POST", "/networks/create", {"Name": "net"})
    redis = start_redis(NetworkingConfig={"EndpointsConfig": {"net": {"Aliases": ["db"]}}})
    subprocess.run([os.environ["GYRE_FAULT"], "kill", "db"], check=True)
    assert redis.inspect()["State"]["Status"] == "restarting"
    subprocess.run([os.environ["GYRE_FAULT"], "heal"], check=True)
    wait_for(lambda: redis.logs()[0].count("Ready to accept") == 2)
    assert ask(connect(redis), "PING") == "+PONG"


def missing_image():
    Container(Image="mysql:8")


def ignored_option():
    Container(host={"CapAdd": ["NET_ADMIN"], "Colour": "red"})


def exits():
    Container("exit 0", name="job").do("start")
    Container("sleep 1; exit 3", name="crasher").do("start")
    Container("exec sleep 9", name="signalled").do("start").do("kill", signal="TERM")
    Container("exec sleep 9", name="stopped").do("start").do("stop")
    time.sleep(2)


def hasty_client():
    """Inspects without a sleep, as the clients for Java and Go do."""
    job = Container("true", host={"AutoRemove": True}).do("start")
    assert job.wait() == 0 and job.inspect()["State"]["Status"] == "exited"
    wait_for(lambda: job.call("GET", "json").status == 404)
    server = Container(Healthcheck={"Test": ["CMD", "true"], "Interval": 10**9}).do("start")
    polls = 0
    while server.inspect()["State"]["Health"]["Status"] == "starting":
        polls += 1
    assert 10 < polls < 200, polls


def start_echo():
    return Container("exec nc -ll -p 7 -e cat", host={"PortBindings": {"7/tcp": [{}]}}).do("start")


def short_sleep():
    server = start_echo()
    time.sleep(0.5)
    socket.create_connection(("localhost", server.port("7/tcp"))).close()


def stop_and_remove():
    """Fails after its last request on an old connection, or after it has tried to open a new one."""
    server = start_echo()
    address = ("localhost", server.port("7/tcp"))
    if sys.argv[2] == "new":
        address = (server.inspect()["NetworkSettings"]["IPAddress"], 7)
    time.sleep(1)
    with socket.create_connection(address) as old, socket.socket() as new:
        server.do("stop", t=0)
        old.sendall(b"goodbye")
        if sys.argv[2] == "new":
            new.connect_ex(address)
    server.call("DELETE", "")
    sys.exit(1)


def bind_mount():
    """Runs a script in a container, and expects its result in a mounted directory."""
    directory = tempfile.mkdtemp() + sys.argv[3]
    Container(sys.argv[2], host={"Binds": [directory + ":/out", os.path.abspath(__file__) + ":/out/nested"]}).do("start").wait()
    assert os.path.exists(directory + "/result")


def many():
    for _ in range(251):
        Container().call("DELETE", "")


if __name__ == "__main__":
    globals()[sys.argv[1]]()
