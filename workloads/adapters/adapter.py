"""The adapter library. An adapter starts real servers, waits until they are ready, and forwards requests to them.

    def start(node):
        node.run("my-server", "--peers", ",".join(node.names))

    class Client:
        def __init__(self, node):  # Connects to a server.
            ...
        def prepare(self):  # Raises until the cluster is ready. May do setup, such as creating tables.
            ...
        def read(self, request):  # One method for each type of request. Returns the fields of the reply.
            ...
        def leave(self, request):  # For --nemesis member; start() then takes node.joins into account.
            ...

    adapter.main("my-system", start, Client)

Raise DefiniteError if a request had no effect and never will. Any other exception means that the outcome is unknown,
except while a client is connecting. A client serves one request at a time. After a failure that was caused by the server
rather than by the data, the next request gets a new client.
"""
import json
import os
import queue
import signal
import subprocess
import sys
import threading
import time

# Maelstrom's codes of errors. All are definite but TIMEOUT.
TIMEOUT = 0
NOT_SUPPORTED = 10
TEMPORARILY_UNAVAILABLE = 11
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22
TXN_CONFLICT = 30

READS = ("read", "poll", "list_committed_offsets")  # These change nothing, so that all their errors are definite.
INIT_SECONDS = 8  # When init is answered at the latest: gyre waits for 10 s.
MAX_CLIENTS = 64


class DefiniteError(Exception):
    """The request did not happen and never will."""

    def __init__(self, text, code=TEMPORARILY_UNAVAILABLE):
        super().__init__(text)
        self.code = code


def end(text):
    """Ends the node, from any thread. gyre shows the last line of stderr."""
    print(text, file=sys.stderr, flush=True)
    os._exit(1)


def as_user(name):
    """Options of node.run and subprocess.run for a program that refuses to be root: it is this user of the machine.

    The user owns what the node has made, as it is the node itself by another name: in a user namespace of its own. So it
    works for those, too, who run gyre without root.
    """
    import ctypes  # Here, as it takes time that the runs of other servers need not spend.
    import pwd
    user = pwd.getpwnam(name)

    def change_names():
        new_user_namespace = 0x10000000  # CLONE_NEWUSER
        if ctypes.CDLL(None, use_errno=True).unshare(new_user_namespace) != 0:
            raise OSError(ctypes.get_errno(), "cannot create a user namespace")
        for file, text in (("setgroups", "deny"), ("uid_map", f"{user.pw_uid} 0 1"), ("gid_map", f"{user.pw_gid} 0 1")):
            with open(f"/proc/self/{file}", "w", encoding="ascii") as names:
                names.write(text)

    return {"preexec_fn": change_names}


class Node:
    """This node. Its working directory is private; it is kept when the node is killed and starts again."""

    def __init__(self, name, names, joins, send):
        self.send = send  # Sends a message: its destination, its body.
        self.name = name
        self.names = names  # Of all nodes. A server reaches the others by them: they are host names, too.
        self.index = names.index(name)
        self.joins = joins  # The cluster works already, and does not know this node.
        self.leaves = False  # Set it before the server is told to leave the cluster: then the server may exit.
        self.servers = []

    def run(self, program, *arguments, roles=None, **options):
        """Starts a server. If it ever exits, the node does, too, and gyre reports it.

        `roles`: what its log says when it begins to lead, and when it follows, for --fault-targets leaders:
        {"became leader": "leads", "became follower": "follows"}.
        """
        log = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT} if roles else {"stdout": sys.stderr}
        server = subprocess.Popen([program, *map(str, arguments)], stdin=subprocess.DEVNULL, **log, **options)
        self.servers.append(server)
        reader = threading.Thread(target=self.read_log, args=(server.stdout, roles), daemon=True) if roles else None
        threading.Thread(target=self.watch, args=(server, reader), daemon=True).start()
        if reader:
            reader.start()

    def read_log(self, log, roles):
        """Passes the log on, and says who leads."""
        for line in log:
            sys.stderr.buffer.write(line)
            sys.stderr.buffer.flush()
            for text, role in roles.items():
                if text.encode() in line:
                    self.send("c0", {"type": role})

    def watch(self, server, reader):
        status = server.wait()
        if reader:
            reader.join(1)  # Its last lines say why.
        if self.leaves:
            return
        how = f"exited with status {status}" if status >= 0 else f"was killed by signal {-status}"
        advice = "; it must stay in the foreground, not become a daemon" if status == 0 else ""
        end(f"{server.args[0]} {how}{advice}")


def place_of_mistake(error):
    """Where an error arose that is the adapter's own rather than a connection's: " at my.py:12"; else empty."""
    if not isinstance(error, (AttributeError, LookupError, NameError, TypeError)):
        return ""
    trace = error.__traceback__
    while trace.tb_next:
        trace = trace.tb_next
    return f" at {os.path.basename(trace.tb_frame.f_code.co_filename)}:{trace.tb_lineno}"


class Workers:
    """Up to MAX_CLIENTS threads, made as they are needed. Importing concurrent.futures would cost each start more."""

    def __init__(self, work):
        self.work = work
        self.jobs = queue.SimpleQueue()
        self.done = queue.SimpleQueue()  # An entry for each job that is done, whose thread is free for another.
        self.count = 0

    def submit(self, job):
        self.jobs.put(job)
        if not self.done.empty():
            self.done.get()
        elif self.count < MAX_CLIENTS:
            self.count += 1
            threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            self.work(self.jobs.get())
            self.done.put(None)


class Adapter:
    def __init__(self, system, start, client_type):
        self.system = system
        self.start = start
        self.client_type = client_type
        self.node = None
        self.works = threading.Event()  # Set once the cluster has worked for this node.
        self.output = threading.Lock()
        self.workers = Workers(self.answer)
        self.own = threading.local()  # Each worker's client.

    def stop(self, *_):
        """Handles SIGTERM. The servers get the signal too, and the node must live until they have shut down."""
        if self.node:
            self.node.leaves = True
            for server in self.node.servers:
                server.wait()
        os._exit(0)

    def run(self):
        signal.signal(signal.SIGTERM, self.stop)
        for line in sys.stdin:
            message = json.loads(line)
            body = message["body"]
            if body["type"] == "init":
                self.node = Node(body["node_id"], body["node_ids"], body.get("joins", False), self.send)
                threading.Thread(target=self.init, args=(message,), daemon=True).start()
            else:
                self.workers.submit(message)

    def reply(self, request, body):
        self.send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    def send(self, to, body):
        line = json.dumps({"src": self.node.name, "dest": to, "body": body})
        with self.output:
            print(line, flush=True)

    def init(self, message):
        """Answers when the cluster works, or after INIT_SECONDS: a node that starts during a partition waits longer."""
        threading.Thread(target=self.prepare, daemon=True).start()
        self.works.wait(INIT_SECONDS)
        self.reply(message, {"type": "init_ok"})

    def prepare(self):
        """Starts the servers, and waits until the cluster works."""
        try:
            self.start(self.node)
        except FileNotFoundError as error:
            install = os.path.join(os.path.dirname(os.path.abspath(__file__)), "install")
            if os.path.exists(install):
                end(f"{error.filename} is not installed: `{install} {self.system}` installs it")
            end(f"{error.filename} was not found; check its name, or use an absolute path")
        except Exception as error:
            end(f"{self.system} could not be started: {error!r}")
        last = None
        while not self.works.is_set():
            try:
                self.client_type(self.node).prepare()
                self.works.set()
            except Exception as error:  # Whatever a server that is starting can cause.
                if repr(error) != last:
                    last = repr(error)
                    print(f"Waiting for {self.system}: {last}", file=sys.stderr, flush=True)
                time.sleep(0.1)

    def answer(self, message):
        """Carries out a request, in a thread of the pool."""
        request = message["body"]
        kind = request["type"]
        try:
            body = {"type": f"{kind}_ok", **self.carry_out(kind, request)}
        except DefiniteError as error:
            if error.code == TEMPORARILY_UNAVAILABLE:
                self.own.client = None
            body = {"type": "error", "code": error.code, "text": str(error)}
        except Exception as error:  # Whatever a connection that fails can cause.
            self.own.client = None
            code = TEMPORARILY_UNAVAILABLE if kind in READS else TIMEOUT
            body = {"type": "error", "code": code, "text": repr(error) + place_of_mistake(error)}
        self.reply(message, body)

    def carry_out(self, kind, request):
        method = getattr(self.client_type, kind, None)
        if method is None and kind == "leave":
            raise DefiniteError(f"the adapter of {self.system} has no method `leave`", NOT_SUPPORTED)
        if method is None:
            end(f"The adapter of {self.system} has no method `{kind}`, which this workload requires")
        if not self.works.is_set():
            raise DefiniteError(f"{self.system} is not up yet")
        if getattr(self.own, "client", None) is None:
            try:
                self.own.client = self.client_type(self.node)
            except Exception as error:
                raise DefiniteError(f"no connection: {error!r}") from error
        return method(self.own.client, request) or {}


def main(system, start, client_type):
    """Runs the adapter. `system` is what workloads/adapters/install calls it."""
    Adapter(system, start, client_type).run()
