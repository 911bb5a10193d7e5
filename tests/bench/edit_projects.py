"""The projects of edits.py. Each has a bug, its fix, and five edits that leave the bug in place."""

from __future__ import annotations

from typing import NamedTuple


class Edit(NamedTuple):
    file: str
    old: str
    new: str  # "{}" stands for one of the values
    values: tuple[object, ...] = ("",)  # a history uses all of them, and a single edit the first


class Project(NamedTuple):
    name: str
    setup: str  # a shell command, run in an empty directory
    search: str  # the arguments of gyre that find the bug
    edits: list[Edit]
    fix: Edit
    build: str = ""  # a shell command; `compile OUTPUT COMMAND...` caches its result


def logged(file: str, line: str, subject: str) -> Edit:
    """Logs `subject` before a line of Python."""
    indent = line[:len(line) - len(line.lstrip())]
    return Edit(file, line, f'{indent}print("{{}}", {subject}, file=__import__("sys").stderr)\n{line}', ("received", "handling", "got"))


def delayed(file: str, line: str) -> Edit:
    indent = line[:len(line) - len(line.lstrip())]
    return Edit(file, line, f'{indent}__import__("time").sleep({{}})\n{line}', (0.0007, 0.002, 0.0003))


def constant(file: str, text: str, old: object, *values: object) -> Edit:
    return Edit(file, text.format(old), text, values)


def without(file: str, condition: str) -> Edit:
    return Edit(file, condition, "False")


LIBRARY = "cp $ROOT/workloads/sdk/workload/gyre.py ."
LOSSY = "--latency 10 --latency-dist exponential --time-limit 10 --rate 30"
NUMBERS = (2, 3, 5)
REDIS = "exec redis-server --protected-mode no --save '' --appendonly yes --appendfsync"

SEND = '            print(json.dumps({"src": self.node_id, "dest": dest, "body": body}), flush=True)'
PYTHON_NODE = [
    logged("node.py", '        if "in_reply_to" in body:', 'body["type"]'),
    Edit("node.py", SEND, '            body = {**body, "build": {}} if dest in self.peers else body\n' + SEND, NUMBERS),
    delayed("node.py", '        body = message["body"]'),
]
SLOW_START = delayed("node.py", '        self.reply(message, {"type": "init_ok"})')._replace(values=(0.04, 0.13, 0.3))
SORTED_PEERS = Edit("node.py", 'in message["body"]["node_ids"] if', 'in reversed(message["body"]["node_ids"]) if')


def python_node(name: str, file: str, options: str, bug: str, edits: list[Edit], args: str = "") -> Project:
    return Project(name, f"cd $ROOT/tests/programs/nodes/python && cp {file} node.py bug.py $OLDPWD",
                   f"sweep {options} --env PATH=/usr/bin:/bin --bin ./{file} -- {args} --bug {bug}", [*edits, *PYTHON_NODE],
                   Edit("bug.py", "parser.parse_args().bug", "None"))


CPP_HANDLE = "      Handle(json::parse(line));"
CPP_FIX = Edit("bug.h", "return argv[2];", 'return "";')
CPP_LOG = Edit("node.h", CPP_HANDLE, '      std::cerr << "received a message\\n";\n' + CPP_HANDLE)


def cpp_node(name: str, file: str, options: str, bug: str, edits: list[Edit]) -> Project:
    return Project(name, f"cd $ROOT/tests/programs/nodes/cpp && cp {file} node.h bug.h $OLDPWD", f"sweep {options} --bin ./node -- --bug {bug}",
                   edits, CPP_FIX, f"compile node c++ -std=c++23 -pthread {file}")


def durable_raft(bug: str) -> Project:
    file = "durable-raft.cc"
    return cpp_node(f"raft/{bug}", file, "-w lin-kv --node-count 3 --time-limit 30 --nemesis kill,partition", bug, [
        Edit(file, "kHeartbeat{100}", "kHeartbeat{95}"), Edit(file, "kElectionMin{300}", "kElectionMin{330}"),
        Edit(file, "    disk_.Load();", "    random_();\n    disk_.Load();"),
        Edit(file, '{"committed", committed_},\n', '{"committed", committed_}, {"build", 2},\n'),
        Edit(file, '"leads term "', '"is now the leader of term "')])


def python_raft(bug: str) -> Project:
    return python_node(f"raft.py/{bug}", "raft.py", f"-w lin-kv --node-count 3 --nemesis partition {LOSSY}", bug, [
        constant("raft.py", "ELECTION_SECONDS = ({}, 0.4)", 0.2, 0.23, 0.17, 0.3),
        Edit("raft.py", '        self.role = "follower"\n        self.term = 0', '        random.randbytes({})\n        self.role = "follower"\n'
             "        self.term = 0", (8, 16, 24))])


def counter(bug: str, options: str) -> Project:
    return python_node(f"counter/{bug}", "primary-counter.py", f"-w pn-counter --node-count 3 --rate 30 --time-limit 10 {options}", bug,
                       [constant("primary-counter.py", "PATIENCE_SECONDS = {}", 0.005, 0.008, 0.02), SLOW_START])


def leases(name: str, file: str, options: str, bug: str, edits: list[Edit]) -> Project:
    return Project(name, f"cp $ROOT/tests/bench/leases/*.py . && {LIBRARY}",
                   f"sweep {options} --bin ./{file} --node-count 3 --env BUG={bug} --nemesis kill,partition,pause,clock",
                   [*edits, constant("lease_node.py", "TICK = {}", 1.0, 0.8, 1.3),
                    logged("lease_node.py", '            if body["type"] == "init":', "src")],
                   without(file, f'bug == "{bug}"') if file == "sessions.py" else without(file, f'self.bug == "{bug}"'))


def command(name: str, source: str, run: str, edits: list[Edit], fix: Edit) -> Project:
    file = source.rpartition("/")[2]
    build = f"compile test cc -g -pthread {file}" if file.endswith(".c") else ""
    return Project(name, f"cp $ROOT/{source} .", f"run -- {run}", edits, fix, build)


def before(file: str, line: str, added: str) -> Edit:
    return Edit(file, line, f"{added}\n{line}")


SEATS, SEATD = "workload/seats.py", "workload/seatd.py"
SAVE, NOTES_TEST = "server/cgi-bin/save", "tests/parallel_driver_save_and_read.sh"
COMPOSE = ("cp -rL $ROOT/docs/guides/compose/. . && { [ -e ../busybox.tar ] || ./make_image.py ../busybox.tar busybox; } && "
           "$GYRE images add ../busybox.tar")
ETCD = ("etcd --name $1 --initial-cluster $2 --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$1:2380 "
        "--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$1:2379")
FOLDER, QUEUE = "exists_then_mkdir.py", "queue_not_flushed.py"

PROJECTS = [
    *map(durable_raft, ("compares-terms-only", "lease-too-long", "reads-at-once")),
    *map(python_raft, ("leader-reads-locally", "elects-outdated", "commits-without-majority")),
    cpp_node("log-on-disk", "log-kv.cc", "-w lin-kv --node-count 1 --time-limit 10 --nemesis kill,power,disk --disk-faults fsync-error "
             "--disk posix --crash-at call", "syncs-again", [
                 constant("log-kv.cc", "kMostLines = {}", 50, 40), CPP_LOG,
                 before("log-kv.cc", '    std::ifstream in("log");', '    std::ofstream("pid") << getpid();'),
                 Edit("log-kv.cc", "const std::string line = json::array({key, value})", 'const std::string line = json::array({key, value, "v2"})'),
                 before("node.h", CPP_HANDLE, "      std::this_thread::sleep_for(std::chrono::microseconds(700));")]),
    python_node("g-set", "g-set.py", f"-w g-set --node-count 3 --p-loss 0.05 {LOSSY}", "gossips-once",
                [constant("g-set.py", "GOSSIP_SECONDS = {}", 0.5, 0.45, 0.7, 0.3), SORTED_PEERS]),
    counter("adds-twice", "--p-duplicate 0.05"),
    counter("trusts-order", "--reorder 0.05"),
    python_node("bank", "bank.py", f"-w bank --node-count 3 {LOSSY}", "two-steps",
                [Edit("bank.py", '"balances"}', '"balances", "hint": {}}', NUMBERS), SLOW_START]),
    python_node("lock", "primary-lock.py", "-w lock --node-count 3 --rate 20 --time-limit 20 --latency 10 --nemesis pause "
                "--lock-promise fencing", "token-of-release", [constant("primary-lock.py", "options.lease / {}", 3, 4), SLOW_START],
                "--lease 1")._replace(fix=without("primary-lock.py", 'options.bug == "token-of-release"')),
    leases("lease", "lease.py", "-w lin-kv", "no-expiry", [
        constant("lease.py", "LEASE = {}", 60.0, 66.0), constant("lease.py", "HEARTBEAT = {}", 5.0, 4.0),
        Edit("lease.py", '"type": "heartbeat",', '"type": "heartbeat", "build": 2,')]),
    leases("ledger", "sessions.py", "-w ./ledger.py", "wall-clock", [
        constant("sessions.py", "KEEPALIVE = {}", 10.0, 8.0, 13.0),
        Edit("ledger.py", '"entry": draw.index}', '"entry": draw.index, "tag": draw.integer(0, {})}', NUMBERS),
        constant("sessions.py", "os.urandom({})", 8, 12, 16)]),
    Project("seats", "$GYRE new python workload", "sweep --seeds 1-200 --nemesis kill", [
        Edit(SEATS, '["ann", "bob"]', '["ann", "bob", "{}"]', ("cy", "dee")), constant(SEATS, "integer(0, {})", 2, 5, 9),
        Edit(SEATS, '["hold", "release"]', '["release", "hold"]'),
        Edit(SEATS, '        return {"f": draw', '        draw.integer(0, {})\n        return {"f": draw', NUMBERS),
        delayed(SEATD, 'if os.path.exists("seats.json"):')._replace(values=(0.3, 0.05))],
        Edit(SEATD, "del holders[seat]", "del holders[seat]; save()")),
    Project("orders", f"cp $ROOT/tests/bench/failures/orders/* . && {LIBRARY}",
            "sweep -w ./customers.py --bin ./shop.py --node-count 1 --nemesis kill --time-limit 10", [
                Edit("shop.py", "str(uuid.uuid4())", "uuid.uuid4().hex[:{}]", (12, 20)), Edit("shop.py", '"version": 1}', '"version": {}}', NUMBERS),
                Edit("customers.py", '["place", "cancel", "cancel"]', '["cancel", "place", "cancel"]'),
                logged("shop.py", '    request = message["body"]', 'message["src"]'), delayed("shop.py", "    message = json.loads(line)")],
            Edit("shop.py", '        order["version"] += 1', '        order["version"] += 1\n        save()')),
    Project("notes", COMPOSE, "sweep --compose compose.yaml --nemesis partition --time-limit 10", [
        constant(SAVE, "timeout {} wget", 1, 2), before(SAVE, "for other in", 'echo "saving a note" >&2'),
        constant("compose.yaml", "interval: {}", "1s", "700ms"), constant(NOTES_TEST, "head -c {} /dev", 6, 9),
        Edit("tests/parallel_driver_read.sh", "", "#!/bin/sh\ntimeout 5 wget -qO- http://cid/cgi-bin/read?none\ntrue\n")],
        Edit(SAVE, '$QUERY_STRING"\ndone', '$QUERY_STRING" || exit\ndone')),
    Project("reconnect", COMPOSE, "sweep --compose reconnect/compose.yaml --client smoke --repeat-client --nemesis kill --time-limit 20", [
        constant("reconnect/compose.yaml", "interval: {}", "1s", "2s"), before("reconnect/app.sh", "httpd -h", "sleep 0.2"),
        before("reconnect/app.sh", "    nc db", "    echo connecting"), Edit("reconnect/compose.yaml", "wget -qO-", "wget -T 5 -qO-"),
        Edit("reconnect/compose.yaml", "    command: sh /app.sh", "    command: sh /app.sh\n    environment: {MODE: test}")],
        Edit("reconnect/app.sh", "sleep infinity", "sleep 1")),
    command("lost-update", "docs/guides/debugging/count.c", "./test", [
        before("count.c", "  long seen", '  fputs("adding\\n", stderr);'), Edit("count.c", "seen", "previous"),
        before("count.c", "static long count;", "static int unused(int n) {\n  return n + 1;\n}"),
        before("count.c", "  pthread_create(&first", '  puts("starting");'), Edit("count.c", "add", "deposit")],
        Edit("count.c", "count = seen + (long)amount", "__atomic_fetch_add(&count, (long)amount + 0 * seen, __ATOMIC_SEQ_CST)")),
    command("lock-order", "tests/programs/flaky/races/lock_order.c", "./test", [
        before("lock_order.c", "#include <pthread.h>", "#include <stdio.h>\n"), Edit("lock_order.c", "from", "source"),
        before("lock_order.c", "  pthread_mutex_lock(&from", "  if (from == to) return;"),
        before("lock_order.c", "  pthread_create(&a", "  move(&left, &right);"), Edit("lock_order.c", "money", "balance")],
        before("lock_order.c", "  pthread_mutex_lock(&from", "  if (from > to) { struct account *first = to; to = from; from = first; }")),
    command("folder", f"tests/programs/flaky/{FOLDER}", f"/usr/bin/python3 {FOLDER}", [
        logged(FOLDER, "    try:", "name"), Edit(FOLDER, "import sys", "import json\nimport sys"), Edit(FOLDER, '"results"', '"output"'),
        Edit(FOLDER, "folder.exists()", "folder.is_dir()"), Edit(FOLDER, "write_result", "store_result")],
        Edit(FOLDER, "exist_ok=fixed", "exist_ok=True")),
    command("queue", f"tests/programs/flaky/{QUEUE}", f"/usr/bin/python3 {QUEUE}", [
        logged(QUEUE, "    process.start()", "process.name"), Edit(QUEUE, "import sys", "import json\nimport sys"),
        Edit(QUEUE, '"42"', '"42" * 100'), Edit(QUEUE, "settings", "options"), Edit(QUEUE, "CONTEXT.Queue()", "CONTEXT.Queue(10)")],
        Edit(QUEUE, "settings.get() if fixed", "settings.get() if True")),
    Project("etcd", f"cp $ROOT/docs/guides/your-own-server/etcd_kv.py . && {LIBRARY} && "
            f"printf '#!/bin/sh\\nexec %s\\n' '{ETCD}' >start.sh && chmod +x start.sh",
            "sweep -w './etcd_kv.py --stale' --serve './start.sh {node} {nodes:%s=http://%s:2380}' --node-count 3 --concurrency 2n "
            "--latency 5 --rpc-timeout 10 --nemesis partition --rate 20 --time-limit 10", [
                Edit("start.sh", "--name", "--heartbeat-interval 80 --name"), Edit("start.sh", "--name", "--election-timeout 1300 --name"),
                Edit("start.sh", "--name", "--log-level warn --logger zap --name"), Edit("start.sh", "--name", "--pre-vote --name"),
                Edit("etcd_kv.py", "json.dumps(value).encode()", "json.dumps(value).encode().ljust(40)")],
            without("etcd_kv.py", '"--stale" in sys.argv')),
    Project("redis", f"cp $ROOT/tests/bench/failures/redis/* . && {LIBRARY}",
            "sweep -w ./registers.py --serve ./start.sh --nemesis power --time-limit 10", [
                constant("start.sh", "--hz {}", 10, 25), constant("start.sh", "--loglevel {}", "notice", "verbose"),
                constant("registers.py", "KEYS = {}", 3, 8), Edit("registers.py", "register:", "user:42:register:"),
                Edit("start.sh", "exec ", "sleep 0.2\nexec ")],
            # A power failure can tear the last write even if each write is synced.
            Edit("start.sh", f"{REDIS} everysec", f"yes | redis-check-aof --fix appendonlydir/*.manifest\n{REDIS} always")),
]
# The projects of the git histories. They need no compiler.
HISTORIES = ["raft.py/leader-reads-locally", "raft.py/elects-outdated", "raft.py/commits-without-majority", "g-set", "counter/adds-twice",
             "counter/trusts-order", "bank", "ledger", "seats", "orders"]
