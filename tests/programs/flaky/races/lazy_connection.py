"""Each thread passes the window of a check-then-act race once, and the window has no system call."""

import sys
import threading

connections: dict[str, object] = {}
received: list[object] = []


def connect(name: str) -> None:
    connection = connections.get(name)
    if connection is None:
        connection = object()
        if "fixed" in sys.argv:
            connection = connections.setdefault(name, connection)
        connections[name] = connection
    received.append(connection)


threads = [threading.Thread(target=connect, args=("db",)) for _ in range(2)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
assert received[0] is received[1]
