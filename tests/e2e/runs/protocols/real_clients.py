#!/usr/bin/python3
"""Calls real servers with real client libraries, and prints what each call returned, in the notation of gyre's reports.

Each line is a JSON list: the protocol, the request, and the response with its body.
"""

import asyncio
import contextlib
import datetime
import http.client
import json
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

TYPED = ["0.00::numeric(10,2)", "-12345.678900::numeric", "0.00001::numeric", "1e20::numeric", "-1::int", "1684234849::int",
         "(-32768)::smallint", "9007199254740993::bigint", "0.1::float8", "1.5::float4", "true", "'2024-05-01'::date",
         "'1999-12-31 23:59:59.25'::timestamp", "'2024-05-01 10:00:00+02'::timestamptz", "'13:14:15'::time", "'\\x00ff'::bytea",
         "'6ba7b810-9dad-11d1-80b4-00c04fd430c8'::uuid", "'grüße'::text", "''::varchar", "null::int", "array[1,null,-3]",
         "array[['a','b'],['c','d']]"]


def got(protocol, request, head, body=""):
    print(json.dumps([protocol, request, head, body]), flush=True)


def sql_text(value):
    if isinstance(value, bool):
        return "ft"[value]
    if isinstance(value, list):
        return "{" + ",".join(map(sql_text, value)) + "}"
    if isinstance(value, bytes):
        return "\\x" + value.hex()
    if isinstance(value, datetime.datetime):
        return str(value.replace(tzinfo=None)).replace(".250000", ".25") + ("+00" if value.tzinfo else "")
    text = format(value, "f") if hasattr(value, "as_tuple") else str(value)
    return "NULL" if value is None else text or "''"


def rows_text(rows):
    return " ".join("(" + ", ".join(map(sql_text, row)) + ")" for row in rows)


def use_psycopg():
    import psycopg
    connection = psycopg.connect("host=n0 user=postgres", autocommit=True)

    def run(statement, **options):
        try:
            cursor = connection.execute(statement, **options)
            got("postgresql", statement, cursor.statusmessage, rows_text(cursor.fetchall() if cursor.description else []))
        except psycopg.Error as error:
            got("postgresql", statement, f"ERROR {error.sqlstate}: {error.diag.message_primary}")

    run("create table t(id int)")
    run("create view v as select 1 as id group by 1")
    run("listen news")
    run("notify news")
    for value in TYPED:
        run(f"select {value}", binary=True)
    libpq = connection.pgconn
    for table, data in ("t", b"8\n9\n"), ("t", b"not a number\n"), ("v", b"1\n"), ("missing", b""):
        for execute in libpq.exec_, lambda text: libpq.exec_params(text, []):
            result = execute(f"copy {table} from stdin".encode())
            if result.status == psycopg.pq.ExecStatus.COPY_IN:
                libpq.put_copy_data(data)
                libpq.put_copy_end()
                libpq.flush()
                result, *_ = iter(libpq.get_result, None)
            error = result.error_field(ord("C")) and b"ERROR %s: %s" % (result.error_field(ord("C")), result.error_field(ord("M")))
            got("postgresql", f"copy {table} from stdin", (error or result.command_status).decode())
            if table == "v":  # The server fails before it reads any data, which leaves libpq out of step.
                libpq.reset()
            run("select count(*) from t")
    for _ in range(3):
        run("select id from t order by 1", prepare=True, binary=True)
        run("select 1 / (id - 8) from t", prepare=True)


async def use_asyncpg():
    import asyncpg
    connection = await asyncpg.connect(host="n0", user="postgres")
    for value in [value for value in TYPED if "[" not in value] * 2:  # The second round has no descriptions.
        got("postgresql", f"select {value}", "SELECT 1", rows_text(await connection.fetch(f"select {value}")))
    statement = "select $1::jsonb, $2::int"
    got("postgresql", statement, "SELECT 1", rows_text(await connection.fetch(statement, '{"order": "order-13"}', -1)))


def use_mysql():
    import pymysql
    from pymysql.constants import CLIENT
    cursor = pymysql.connect(host="n1", user="app", database="shop", autocommit=True, conv={},
                             client_flag=CLIENT.MULTI_STATEMENTS).cursor()
    columns = "id int primary key, big bigint unsigned, f double, d decimal(6,2), day date, at datetime(6), span time, s text"
    row = "(1, 18446744073709551615, 0.30000000000000004, 0, '2024-05-01', '2024-05-01 10:00:00.250000', '-30:00:01', null)"
    for statement in (f"create table t({columns})", f"insert into t values {row}", "insert into t(id) values (1)", "select * from t",
                      "select 1; update t set s = 'a'; select '', 2", "select id from t where id = 7", "alter table t add index (d)"):
        heads, rows = [], []
        try:
            cursor.execute(statement)
            while not heads or cursor.nextset():
                rows += cursor.fetchall()
                count = cursor.rowcount
                heads.append(f"{count} row{'s' * (count != 1)}" if cursor.description else "OK" + f", {count} affected" * (count > 0))
        except pymysql.Error as error:
            heads.append(f"ERROR {error.args[0]}: {error.args[1]}")
        got("mysql", statement, "; ".join(heads), rows_text(rows))
    statements = ["select id, big, d, day, at, span, s from t where id = ?", "select -id, null from t where id = ?"]
    for statement, rows in zip(statements, json.loads(subprocess.check_output(["perl", "prepared.pl", *statements]))):
        got("mysql", statement, "1 row", rows_text(rows))


def redis_text(value, is_nested=False):
    if isinstance(value, list):
        text = " ".join(redis_text(item, True) for item in value)
        return "(empty)" if not value else f"[ {text} ]" if is_nested else text
    return "(nil)" if value is None else str(value) or '""'


def use_redis():
    import redis
    first, second = (redis.Connection("n2", decode_responses=True) for _ in range(2))

    def run(*commands, connection=first, replies=1):
        connection.send_packed_command(connection.pack_commands([command.split() for command in commands]))
        for command in commands:
            try:
                got("redis", command, "; ".join(redis_text(connection.read_response()) for _ in range(replies)))
            except redis.ResponseError as error:
                got("redis", command, f"ERR {error}")

    run("rpush jobs:unsubscribe ann message subscribe")
    run("blpop jobs:unsubscribe 1", "lrange jobs:unsubscribe 0 -1", "set a A", "get a", "incr a", "get none", "keys none")
    run("multi", "incr n", "lrange jobs:unsubscribe 0 0", "exec")
    run("subscribe a b c", connection=second, replies=3)
    run("psubscribe p*", connection=second)
    run("publish b news")
    got("redis", redis_text(second.read_response()), "")
    run("ping", connection=second)
    run("unsubscribe", connection=second, replies=3)
    run("punsubscribe", "lrange jobs:unsubscribe 0 -1", connection=second)
    for command in "client reply skip", "incr n":
        first.send_command(*command.split())
        got("redis", command, "")
    run("get n")


def use_http():
    connection = http.client.HTTPConnection("n3", 8000)
    for method, path, body in (("POST", "/echo", "grüße".encode()), ("HEAD", "/status/200", None), ("GET", "/status/204", None),
                               ("GET", "/status/304", None), ("GET", "/status/503", None), ("GET", "/slow", None),
                               ("PUT", "/echo", iter([b"in ", b"chunks"])), ("GET", "/large", None), ("GET", "/cgi-bin/script", None)):
        if "cgi" in path:
            connection = http.client.HTTPConnection("n3", 8001)
        connection.request(method, path, body)
        response = connection.getresponse()
        got("http", f"{method} {path}", f"{response.status} {response.reason}", response.read().decode())
    for path in "/status/200", "/status/503", "/slow", "/large":
        printed = subprocess.check_output(["curl", "-s", "--http2-prior-knowledge", "-w", "|%{http_code}", f"http://n3:9000{path}"])
        got("http2", f"GET {path}", *reversed(printed.decode().split("|")))


def serve_grpc():
    import grpc
    handlers = {"Echo": grpc.unary_unary_rpc_method_handler(lambda request, _: request),
                "Twice": grpc.unary_stream_rpc_method_handler(lambda request, _: iter([request, request])),
                "Fail": grpc.unary_unary_rpc_method_handler(lambda _, call: call.abort(grpc.StatusCode.NOT_FOUND, "100% grüße"))}
    server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("Shop", handlers)])
    server.add_insecure_port("0.0.0.0:9001")
    server.start()
    server.wait_for_termination()


def use_grpc():
    import grpc
    from google.protobuf.wrappers_pb2 import StringValue
    channel = grpc.insecure_channel("n3:9001")
    for method in "Echo", "Twice", "Fail":
        call = channel.unary_stream(f"/Shop/{method}", StringValue.SerializeToString, StringValue.FromString)(StringValue(value="order-7"))
        messages = []
        with contextlib.suppress(grpc.RpcError):
            messages += [f'{{1: "{message.value}"}}' for message in call]
        got("http2", f"gRPC /Shop/{method}", ": ".join(filter(None, [call.code().name, call.details()])), "\n".join(messages))


if sys.argv[1:] == ["serve-grpc"]:
    serve_grpc()
time.sleep(5)
for use in use_psycopg, lambda: asyncio.run(use_asyncpg()), use_mysql, use_redis, use_http, use_grpc:
    use()
sys.exit("done")  # Only a failed run stores its requests.
