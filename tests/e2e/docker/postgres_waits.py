"""Ways to wait for PostgreSQL in a container, for docker_test.py. The argument names one of them."""

import socket
import struct
import sys
import time

from docker_api import Container, wait_for

READY = "database system is ready to accept connections"


def connect(database):
    return socket.create_connection(("localhost", database.port("5432/tcp")), timeout=3)


def is_open(database):
    try:
        connect(database).close()
    except ConnectionRefusedError:
        return False
    return True


def log_in(database):
    fields = b"user\0postgres\0\0"
    with connect(database) as connection:
        connection.sendall(struct.pack(">IHH", 8 + len(fields), 3, 0) + fields)
        response = connection.recv(1000)
    assert response.startswith(b"R"), response


WAITS = {
    "nothing": lambda database: None,
    "sleep": lambda database: time.sleep(1),
    "open_port": lambda database: wait_for(lambda: is_open(database)),
    # The entrypoint's temporary server logs this line too, and serves the Unix socket.
    "first_log_line": lambda database: wait_for(lambda: READY in "".join(database.logs())),
    "unix_socket": lambda database: wait_for(lambda: database.run("pg_isready -U postgres")[0] == 0),
    "correct": lambda database: wait_for(lambda: "".join(database.logs()).count(READY) == 2),
}

if __name__ == "__main__":
    postgres = Container(Image="postgres:15", Cmd=None, host={"PublishAllPorts": True},
                         Env=["POSTGRES_PASSWORD=unused", "POSTGRES_HOST_AUTH_METHOD=trust"]).do("start")
    WAITS[sys.argv[1]](postgres)
    log_in(postgres)
