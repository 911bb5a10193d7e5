#!/usr/bin/env python3
"""Builds the images of a cluster of this folder, from Debian packages that are installed on this machine.

usage: images.py CLUSTER ARCHIVE
"""

import os
import platform
import subprocess
import sys
import tempfile
from types import MappingProxyType
from typing import Callable, Mapping, Optional, Sequence

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [HERE, os.path.join(HERE, "../../../tools/containers")]
from make_image import File, Image, Layer, busybox, folder, save  # pylint: disable=wrong-import-position
from packages import bytecode, debian  # pylint: disable=wrong-import-position

PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
TESTS = "/opt/antithesis/test/v1/main/"
SHELL = ("coreutils", "findutils", "grep", "sed")


def postgresql_version() -> str:
    return max(os.listdir("/usr/lib/postgresql"))


def users(*names: str) -> Layer:
    """root, and these from id 999 down."""
    rows = [("root", 0), *((name, 999 - i) for i, name in enumerate(names))]
    return Layer({
        "/etc/passwd": File("".join(f"{name}:x:{id}:{id}::/:/bin/sh\n" for name, id in rows).encode()),
        "/etc/group": File("".join(f"{name}:x:{id}:\n" for name, id in rows).encode())})


def own(path: str) -> Layer:
    """What this folder has for the image."""
    return folder(os.path.join(HERE, path))


def client(name: str, layers: Sequence[Layer], path: str = PATH) -> Image:
    """Waits, and has test commands."""
    return Image(name, layers, {"Cmd": ["sleep", "infinity"], "Env": [path]})


def built(command: Sequence[str], path: str, environment: Mapping[str, str] = MappingProxyType({})) -> Layer:
    """A program that a compiler makes, at this path of the image."""
    with tempfile.TemporaryDirectory() as folder:
        target = os.path.join(folder, "program")
        subprocess.run([*command[:2], "-o", target, *command[2:]], check=True, cwd=HERE, env={**os.environ, **environment})
        with open(target, "rb") as file:
            return Layer({path: file.read()})


def tiny() -> Sequence[Image]:
    health = {"Test": ["CMD", "wget", "-qO-", "http://localhost/cgi-bin/all"], "Interval": 10**9}
    return [Image("busybox-store:1", [busybox(), own("busybox/server")], {"Cmd": ["/start"], "Healthcheck": health}),
            client("busybox-client:1", [busybox(), own("busybox/client")])]


def bullmq() -> Sequence[Image]:
    with tempfile.TemporaryDirectory() as root:
        subprocess.run(["npm", "install", "--silent", "--ignore-scripts", "--prefix", root, "bullmq@6.1.2", "ioredis@5.11.1"], check=True)
        layers = [debian("nodejs", *SHELL, without=("python3",)), users("app"), folder(root)]
    return [Image("bullmq:6.1.2", layers, {"Env": [PATH]}), redis()[0]]


def celery() -> Sequence[Image]:
    return [Image("celery:5", [debian("python3-celery", "python3-redis"), users("app")], {"Env": [PATH]}), redis()[0]]


def etcd() -> Sequence[Image]:
    return [Image("etcd:3.4", [debian("etcd-server", "curl", without=("systemd",)), users()], {"Cmd": ["etcd"], "Env": [PATH]}),
            client("etcd-client:3.4", [debian("curl", *SHELL), users(), own("etcd/client")])]


def nats() -> Sequence[Image]:
    return [Image("nats:2", [debian("nats-server"), users()], {"Entrypoint": ["nats-server"], "Env": [PATH]}),
            client("nats-client:2", [debian("python3", *SHELL), users(), own("nats/client")])]


def node() -> Sequence[Image]:
    layers = [debian("nodejs", *SHELL, without=("python3",)), users("node")]
    return [Image("shop:1", [*layers, own("node/server")], {"Cmd": ["node", "server.js"], "WorkingDir": "/app", "Env": [PATH]}),
            redis()[0], client("shop-client:1", [*layers, own("node/client")])]


def patroni() -> Sequence[Image]:
    packages = debian("patroni", "python3-etcd", f"postgresql-{postgresql_version()}", "gosu", *SHELL,
                      without=("libllvm14", "libllvm19", "locales", "perl", "ssl-cert"))
    path = f"PATH=/usr/local/bin:/usr/lib/postgresql/{postgresql_version()}/bin:/usr/sbin:/usr/bin"
    return [Image("patroni:3", [packages, bytecode(packages), users("postgres"), own("patroni/server")],
                  {"Cmd": ["start-patroni.sh"], "Volumes": {"/data": {}}, "Env": [path, "LANG=C.UTF-8"]}), etcd()[0]]


def postgresql() -> Sequence[Image]:
    layers = [debian(f"postgresql-{postgresql_version()}", "gosu", *SHELL, without=("libllvm14", "libllvm19", "locales", "perl", "ssl-cert")), users("postgres")]
    path = f"PATH=/usr/local/bin:/usr/lib/postgresql/{postgresql_version()}/bin:/usr/sbin:/usr/bin"
    data = "/var/lib/postgresql/data"
    return [Image("postgres:15", [*layers, own("postgresql/server")],
                  {"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["postgres"], "Volumes": {data: {}},
                   "Env": [path, "LANG=C.UTF-8", "PGDATA=" + data]}),
            client("postgres-client:15", [*layers, own("postgresql/client")], path)]


def prometheus() -> Sequence[Image]:
    return [Image("prometheus:2", [debian("prometheus"), users()], {"Entrypoint": ["prometheus"], "Env": [PATH]})]


def rabbitmq() -> Sequence[Image]:
    server = [debian("gosu", "rabbitmq-server", *SHELL, without=("logrotate", "python3", "systemd")), users("rabbitmq"),
              own("rabbitmq/server")]
    return [Image("rabbitmq:3", server, {"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["/usr/lib/rabbitmq/bin/rabbitmq-server"],
                                         "Volumes": {"/var/lib/rabbitmq": {}}, "Env": [PATH, "LANG=C.UTF-8", "RABBITMQ_LOGS=-"]}),
            client("rabbitmq-client:3", [debian("python3-pika", *SHELL), users(), own("rabbitmq/client")])]


def redis() -> Sequence[Image]:
    layers = [debian("redis-server", "gosu", *SHELL), users("redis")]
    return [Image("redis:7", [*layers, own("redis/server")],
                  {"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["redis-server"], "Volumes": {"/data": {}},
                   "WorkingDir": "/data", "Env": [PATH]}),
            client("redis-client:7", [*layers, own("redis/client")])]


def static() -> Sequence[Image]:
    """Images without a shell: a static program of Go, and one that needs only musl."""
    loader = f"/lib/ld-musl-{platform.machine()}.so.1"
    program = "/usr/bin/client"
    with open(loader, "rb") as file:
        musl = Layer({loader: file.read(), TESTS + "parallel_driver_add": program, TESTS + "eventually_all_there": program})
    return [Image("static-store:1", [built(["go", "build", "-ldflags=-s", "static/store.go"], "/store", {"CGO_ENABLED": "0"})], {"Entrypoint": ["/store"]}),
            Image("musl-client:1", [musl, built(["musl-gcc", "-O2", "static/client.c"], program)], {"Cmd": [program]})]


def web() -> Sequence[Image]:
    shop = [debian("curl", "gunicorn", "python3-flask", "python3-psycopg2", "python3-redis"), users("shop"), own("web/app")]
    proxy = [debian("nginx", without=("iproute2", "debconf")), users("nginx")]
    return [Image("orders:1", shop, {"WorkingDir": "/app", "Env": [PATH, "PYTHONUNBUFFERED=1"]}),
            Image("nginx:1", proxy, {"Cmd": ["nginx", "-g", "daemon off;"], "Env": [PATH]}), postgresql()[0], redis()[0]]


def zookeeper() -> Sequence[Image]:
    java = os.path.realpath("/usr/lib/jvm/default-java/bin")
    main_class = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
    server = [debian("default-jre-headless", "libzookeeper-java", "gosu", *SHELL), users("zookeeper"), own("zookeeper/server")]
    return [Image("zookeeper:3.8", server, {"Entrypoint": ["docker-entrypoint.sh"], "Cmd": [main_class], "Env": [f"{PATH}:{java}"],
                                            "Volumes": {"/data": {}}}),
            client("zookeeper-client:3.8", [debian("python3-kazoo", *SHELL), users(), own("zookeeper/client")])]


CLUSTERS: Mapping[str, Callable[[], Sequence[Image]]] = {
    "bullmq": bullmq,
    "busybox": tiny,
    "celery": celery,
    "etcd": etcd,
    "nats": nats,
    "node": node,
    "patroni": patroni,
    "postgresql": postgresql,
    "prometheus": prometheus,
    "rabbitmq": rabbitmq,
    "redis": redis,
    "redis-cluster": lambda: redis()[:1],
    "static": static,
    "web": web,
    "zookeeper": zookeeper,
}


def main(words: Sequence[str]) -> Optional[str]:
    if len(words) != 2 or words[0] not in CLUSTERS:
        return f"{__doc__}\nThere are: {', '.join(CLUSTERS)}"
    save(words[1], *CLUSTERS[words[0]]())
    return None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
