"""A small web framework. The application runs on n0, Redis or MariaDB on n1, and the test on its own node."""

import http.client
import http.server
import json
import sys
import threading
import time

routes, local = {}, threading.local()


def route(handler):
    """POST /NAME/A/B calls NAME("A", "B"). An exception becomes status 503."""
    routes[handler.__name__] = handler
    return handler


def redis(*words):
    import redis as library
    if not hasattr(local, "redis"):
        local.redis = library.Redis("n1", socket_timeout=0.5, decode_responses=True)
    return local.redis.execute_command(*words)


def sql(statement, *values):
    """Each request has its own connection, in autocommit mode."""
    import pymysql
    if not hasattr(local, "sql"):
        local.sql = pymysql.connect(host="n1", user="app", database="app", autocommit=True, connect_timeout=0.5, read_timeout=0.5)
    cursor = local.sql.cursor()
    cursor.execute(statement, values)
    return cursor.fetchall() if cursor.description else cursor.rowcount


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        local.path = self.path
        _, name, *words = self.path.split("/")
        try:
            status, result = 200, routes[name](*words)
        except Exception as error:
            status, result = 503, type(error).__name__
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(result).encode())


def post(*words):
    """Retries until the request succeeds."""
    for _ in range(40):
        connection = http.client.HTTPConnection("n0", 8000, timeout=10)
        connection.request("POST", "/" + "/".join(map(str, words)))
        response = connection.getresponse()
        result = json.load(response)
        if response.status == 200:
            return result
        time.sleep(0.3)
    raise AssertionError(f"{words} keeps failing")


def together(*clients):
    threads = [threading.Thread(target=client) for client in clients]
    for action in threading.Thread.start, threading.Thread.join:
        for thread in threads:
            action(thread)


def main(test):
    if sys.argv[1] == "test":
        test()
    else:
        http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()


def damage(happens):
    """Marks the current request in a file, which gyre does not read."""
    if happens:
        with open("damage", "a", encoding="utf-8") as file:
            print(json.dumps(["test -> n0", f"POST {local.path}"]), file=file)


def again(*key, seen=set()):
    """Whether an earlier call had the same key."""
    return key in seen or seen.add(key)
