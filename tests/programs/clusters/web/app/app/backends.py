"""Connections to PostgreSQL, which holds the orders, and to Redis, which holds the queue of unpaid ones and a cache."""

import contextlib
import os
from collections.abc import Iterator

import psycopg2
import psycopg2.extras
import redis

UNPAID = "orders:unpaid"
BUG = os.environ["BUG"]  # a planted bug, or empty
# The errors after which a caller should try again.
OUTAGES = (psycopg2.OperationalError, psycopg2.InterfaceError, redis.ConnectionError, redis.TimeoutError)

queue = redis.Redis.from_url(os.environ["REDIS_URL"], socket_connect_timeout=2, socket_timeout=5)


class Database:
    """One connection per process. It is opened on first use, and again after an outage."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._connection = None

    @contextlib.contextmanager
    def transaction(self) -> Iterator[psycopg2.extras.RealDictCursor]:
        if self._connection is None or (self._connection.closed and BUG != "no-reconnect"):
            self._connection = psycopg2.connect(
                self._url, connect_timeout=2, tcp_user_timeout=5000, keepalives_idle=2, keepalives_interval=1,
                options="-c idle_in_transaction_session_timeout=5s")
        with self._connection, self._connection.cursor(cursor_factory=psycopg2.extras.RealDictCursor) as cursor:
            yield cursor


database = Database(os.environ["DATABASE_URL"])
