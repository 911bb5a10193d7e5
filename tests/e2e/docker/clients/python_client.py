"""Testcontainers for Python, with Redis, PostgreSQL and each wait strategy. Runs inside `gyre run --docker`."""

import urllib.request

import psycopg2
import pytest
from testcontainers.core import wait_strategies as wait
from testcontainers.core.container import DockerContainer
from testcontainers.core.network import Network
from testcontainers.community.postgres import PostgresContainer
from testcontainers.community.redis import RedisContainer

WEB = "sleep 1; echo hello > /tmp/index.html; httpd -p 80 -h /tmp; touch /ready; echo ready; exec sleep 1000"
STRATEGIES = {
    "log": lambda: wait.LogMessageWaitStrategy("ready"),
    "http": lambda: wait.HttpWaitStrategy(80),
    "health": wait.HealthcheckWaitStrategy,
    "port": lambda: wait.PortWaitStrategy(80),
    "file": lambda: wait.CompositeWaitStrategy(wait.FileExistsWaitStrategy(__file__), wait.PortWaitStrategy(80)),
    "status": lambda: wait.CompositeWaitStrategy(wait.ContainerStatusWaitStrategy(), wait.PortWaitStrategy(80)),
    "exec": lambda: wait.ExecWaitStrategy(["test", "-e", "/ready"]),
}


def test_redis():
    with RedisContainer("redis:7") as container:
        client = container.get_client()
        client.set("key", "value")
        assert client.get("key") == b"value"


def test_postgres():
    with PostgresContainer("postgres:15", driver=None) as container:
        cursor = psycopg2.connect(container.get_connection_url()).cursor()
        cursor.execute("select 6 * 7")
        assert cursor.fetchone() == (42,)


@pytest.mark.parametrize("name", STRATEGIES)
def test_wait(name):
    check = {"test": "test -e /ready", "interval": 2 * 10**8, "retries": 50}
    container = DockerContainer("busybox", healthcheck=check).with_command(["sh", "-c", WEB]).with_exposed_ports(80)
    with container.waiting_for(STRATEGIES[name]()):
        address = f"http://{container.get_container_host_ip()}:{container.get_exposed_port(80)}/"
        with urllib.request.urlopen(address) as response:
            assert response.read() == b"hello\n"


def test_exec_and_copies(tmp_path):
    with DockerContainer("busybox").with_command("sleep 1000").with_copy_into_container(b"early", "/a") as container:
        container.copy_into_container(b"late", "/b")
        assert tuple(container.exec(["sh", "-c", "cat /a /b | tee /c; exit 3"])) == (3, b"earlylate")
        container.copy_from_container("/c", tmp_path / "c")
        assert (tmp_path / "c").read_bytes() == b"earlylate"


def test_network():
    with Network() as network, RedisContainer("redis:7").with_network(network).with_network_aliases("cache"):
        with DockerContainer("redis:7").with_command("sleep 1000").with_network(network) as client:
            assert client.exec("redis-cli -h cache ping").output == b"PONG\n"
