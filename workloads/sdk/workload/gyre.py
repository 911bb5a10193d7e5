"""The library for workload programs: your own operations and your own checks.

    class Counter(gyre.Workload):
        def generate(self, draw):       # Returns the next operation.
            return {"f": "add", "n": draw.integer(1, 5)}
        def invoke(self, node, op):     # Runs inside the simulation, and returns the result.
            return add(node, op["n"])
        initial = 0
        def step(self, state, op):      # The model. Returns the next state and the expected result.
            return state + op["n"], state + op["n"]

    gyre.main(Counter)

Operations, results and states are JSON values. docs/reference/workload-programs.md describes all methods.
"""

from __future__ import annotations

import gc
import json
import os
import queue
import re
import sys
import threading
import time

TYPE_CHECKING = False  # Importing typing would slow down every run.
if TYPE_CHECKING:
    import builtins
    from collections.abc import Callable, Iterable, Sequence
    from types import TracebackType
    from typing import Any, NoReturn

    Op = dict[str, Any]
    Event = dict[str, Any]
    Ask = Callable[[dict[str, Any]], Any]
else:
    Op = dict
    Event = dict

ANY = object()  # As the expected result of `step`: every result is allowed.
_METHODS = ("generate", "invoke", "step", "check", "check_final", "check_events")
_FIELDS = ("timed", "final", "checker", "checker_options", "nodes", "keep_clients", "event_kinds", "event_services",
           "required_labels")
_NAMES = (*_METHODS, *_FIELDS, "close_client", "connect", "definite", "initial", "setup")
_TEXT_PARTS = ("a", "b", "Z", "0", "-1", " ", "'", '"', "\\", "%", "/", "..", "<b>", "&", ";", "\n", "\0", "null",
               "\xe9", "\xdf", "\u65e5\u672c", "\U0001f600", "e\u0301", "\u202e", ",", ":", "=", "|", "{", "}", "\t", "\r")
_labels: dict[str, int] = {}  # counts since the last response


class Fail(Exception):
    """Raise it in `invoke` if the operation did not take effect and never will."""


class Unavailable(Fail):
    """A Fail that means that the system is down, such as HTTP 503. The recovery check does not accept it."""


class Violation(AssertionError):
    """Raise it in a check, with the operations of the history or the events that prove the violation."""

    def __init__(self, message: str, *ops: Op) -> None:
        if not all(isinstance(op, dict) and "index" in op for op in ops):
            raise TypeError("each argument after the message must be one operation of the history, or one event")
        super().__init__(message)
        self.ops = ops


class Draw:
    """The only source of randomness for `generate`. Shrinking moves each draw towards its first possible value."""

    def __init__(self, ask: Ask, index: int) -> None:
        self._ask = ask
        self.index = index  # Unique for each operation, and unchanged by shrinking.

    def integer(self, low: int, high: int) -> int:
        """Includes both bounds."""
        if low > high:
            raise ValueError(f"the range from {low} to {high} is empty")
        return low + int(self._ask({"draw": high - low + 1}))

    def choice(self, options: Sequence[Any]) -> Any:
        """Half of all seeds prefer some options to others."""
        if not options:
            raise ValueError("there is no option to choose")
        return options[self._ask({"draw": len(options), "mix": True})]

    def boolean(self) -> bool:
        return self.integer(0, 1) == 1

    def weighted(self, pairs: Sequence[tuple[int, Any]]) -> Any:
        """Takes pairs of a whole weight and an option: [(9, "read"), (1, "delete")]."""
        if any(not isinstance(weight, int) or weight < 0 for weight, _ in pairs):
            raise TypeError("each pair is (weight, option), with a whole weight from 0 on")
        left = self.integer(1, sum(weight for weight, _ in pairs))
        for weight, option in pairs:
            if (left := left - weight) <= 0:
                return option

    def list(self, low: int, high: int, element: Callable[[], Any]) -> builtins.list[Any]:
        """Has `low` to `high` results of `element`. It always makes all draws, so shrinking shifts no later draw."""
        length = self.integer(low, high)
        slots = [(self.integer(0, 7) > 0, element()) for _ in range(high)]
        return [value for at, (is_kept, value) in enumerate(slots[:length]) if is_kept or at < low]

    def text(self, longest: int = 1000) -> str:
        """Mostly short. May be empty, or have quotes, control characters, non-ASCII, or up to `longest` code points."""
        text = "".join(self.list(0, 4, self._text_part))
        is_long, length = self.integer(0, 7) == 7, self.integer(0, longest)
        return (text * length)[:length] if is_long else text[:longest]

    def _text_part(self) -> str:
        extra = self.integer(0, len(_TEXT_PARTS) + 7) - len(_TEXT_PARTS)
        if extra < 0:
            return _TEXT_PARTS[extra]
        return chr(self.integer(0, 0x7f if extra < 7 else 0xd7ff))

    def earlier(self, f: str) -> Op | None:
        """An earlier successful operation with that "f", including its "result". None if there is none yet."""
        op: Op | None = self._ask({"earlier": f})
        return op


class Workload:
    """Define generate, invoke, and any of step, check, check_final, check_events, setup, connect and close_client."""

    initial: Any = None  # The model's first state, for each key.
    timed = False  # Whether `step` gets op["time"], for `elapsed`.
    final: Sequence[Op] = ()  # Operations to invoke on each node after the system has recovered.
    checker: str | None = None  # The name of a built-in checker.
    checker_options: dict[str, Any] | None = None
    nodes: Sequence[str] = ()  # The nodes that clients use. Inside the simulation, gyre fills it in if it is empty.
    definite: tuple[type[BaseException], ...] = ()  # Exceptions of `invoke`, or their causes, that count as Fail.
    keep_clients = False  # Whether a client lives through an unknown outcome. Set it to test a library that reconnects.
    event_kinds: Sequence[str] = ()  # The kinds of events that `check_events` gets. Empty: all.
    event_services: Sequence[str] = ()  # The services that `check_events` is about: "db", "app->db:5432". Empty: all.
    required_labels: Sequence[str] = ()  # A sweep passes only if some seed counts each of these.
    _ask: Ask

    def choose(self, options: Sequence[Any]) -> Any:
        """For `step`, if the system is free to pick any of the options. gyre tries all of them."""
        if not options:
            raise ValueError("there is no option to choose")
        return options[self._ask({"draw": len(options)})]

    def elapsed(self, since: Sequence[Any], now: Sequence[Any], seconds: float) -> bool:
        """For `step`: whether `seconds` have passed between two op["time"]. gyre tries both if both are possible."""
        if since[1] is not None and now[0] - since[1] > seconds:
            return True
        if now[1] is not None and now[1] - since[0] < seconds:
            return False
        return bool(self.choose([False, True]))


def label(name: str) -> None:
    """For `generate` and checks: counts this case. A sweep shows the count of each label, and its share of seeds."""
    if "GYRE_WORKLOAD_FD" not in os.environ:
        _exit_with(TypeError("gyre.label works only in generate and in checks"))
    _labels[name] = _labels.get(name, 0) + 1


def main(workload: Callable[[], Any]) -> None:
    """Serves gyre's requests. Call it at the end of your program, with your subclass of Workload."""
    sys.stdout = sys.stderr  # print() must not interleave with messages.
    if "GYRE_WORKLOAD_FD" in os.environ:
        try:
            instance = workload()
        except Exception as error:
            _exit_with(error, after="gyre.main needs a class. Its constructor also runs outside the simulation, so "
                                    "open connections in connect().\n")
        _Model(instance, int(os.environ["GYRE_WORKLOAD_FD"])).serve()
    elif sys.stdin.isatty():
        sys.exit(f"This is a workload for gyre. Run it with: gyre test -w {sys.argv[0]} --service NAME=COMMAND")
    else:
        _Driver(workload).serve()


def sweep(*options: object) -> None:
    """For pytest and unittest: runs `gyre sweep OPTIONS`, and fails with the shrunk report of the first bad seed."""
    __tracebackhide__ = True
    _run_gyre("sweep", "--shrink", *options)


def replay(path: object, *options: object) -> None:
    """For pytest and unittest: replays a seed file or a directory of them, and fails unless gyre exits with 0."""
    __tracebackhide__ = True
    _run_gyre("replay", path, *options)


def _run_gyre(*words: object) -> None:
    __tracebackhide__ = True
    import subprocess

    # PYTEST_CURRENT_TEST would become part of the run's environment, and of its seed file.
    env = {name: value for name, value in os.environ.items() if name != "PYTEST_CURRENT_TEST"}
    # The wheel's virtual environment may not be activated. gyre and the workload's interpreter are both in it.
    scripts = os.path.dirname(sys.executable)
    if __package__ == "gyre" and os.path.exists(f"{scripts}/gyre"):
        env["PATH"] = os.pathsep.join(dict.fromkeys([scripts, *os.get_exec_path()]))
    done = subprocess.run([env.get("GYRE", "gyre"), *map(str, words)], env=env, text=True, errors="replace",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    if done.returncode != 0:
        raise AssertionError(done.stdout)


def _exit_with(error: BaseException, note: str = "", after: str = "") -> NoReturn:
    """Reports a mistake in the workload, from any thread. The traceback omits this library."""
    import traceback

    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename != __file__]
    lines = ["Traceback (most recent call last):\n", *traceback.format_list(frames)] if frames and not note else []
    lines += [note, *traceback.format_exception_only(type(error), error), after]
    print(*lines, sep="", end="", file=sys.stderr, flush=True)
    os._exit(1)


def _encode(value: object, what: str) -> str:
    try:
        return json.dumps(value, allow_nan=False)
    except (TypeError, ValueError) as error:
        _exit_with(error, f"{what} is not JSON. ")


def _check_names(workload: Any) -> None:
    """gyre would never call a method whose name is spelled as in another language."""
    meant = {"finalcheck": "check_final", **{name.replace("_", ""): name for name in _NAMES}}
    defined = {name for owner in (workload, *type(workload).__mro__) if owner is not Workload
               for name in getattr(owner, "__dict__", ())}
    for name in sorted(defined):
        right = name if name.startswith("_") else meant.get(name.replace("_", "").lower(), name)
        if right not in defined and not name.isupper():
            raise TypeError(f"gyre does not use {name}: rename it to {right}")


def _as_tuple(value: Any) -> tuple[Any, ...]:
    return tuple(value) if isinstance(value, (list, set, tuple)) else (value,)


def _innermost(error: BaseException) -> TracebackType:
    trace = error.__traceback__
    assert trace is not None
    while trace.tb_next:
        trace = trace.tb_next
    return trace


def _callers(error: BaseException) -> list[str]:
    """The workload's lines that led to the innermost line. They tell apart two invariants that share a helper."""
    lines, trace = [], error.__traceback__
    while trace and trace.tb_next:
        path = trace.tb_frame.f_code.co_filename
        if path != __file__ and not _is_library(trace):
            lines.append(f"{os.path.basename(path)}:{trace.tb_lineno}")
        trace = trace.tb_next
    return lines[::-1]


class _LineWatch:
    """Records which lines of the model's `step` have run."""

    def __init__(self, step: Any) -> None:
        self.code = step.__code__
        # Python before 3.10 has no co_lines. The first line is the definition.
        self.lines = {line for _, _, line in getattr(self.code, "co_lines", tuple)() if line} - {self.code.co_firstlineno}
        self.unreached = set(self.lines)
        self.last_call: set[int] = set()

    def call(self, step: Callable[..., Any], *arguments: Any) -> Any:
        self.last_call.clear()
        if not self.unreached or sys.gettrace():  # A debugger or coverage.py keeps its hook.
            return step(*arguments)
        sys.settrace(self.trace)
        try:
            return step(*arguments)
        finally:
            sys.settrace(None)

    def trace(self, frame: Any, *_: Any) -> Any:
        if frame.f_code is not self.code:
            return None
        self.last_call.add(frame.f_lineno)
        return self.trace

    def report(self) -> dict[str, bool]:
        import linecache

        path = self.code.co_filename
        lines = [line for line in self.lines if not re.match(r"\s*(assert|raise)\b", linecache.getline(path, line))]
        return {} if sys.gettrace() else {f"{os.path.basename(path)}:{line}": line not in self.unreached for line in lines}


class _Model:
    """The workload outside the simulation."""

    def __init__(self, workload: Any, fd: int) -> None:
        self.workload = workload
        self.input = open(fd, encoding="utf-8")
        self.output = open(fd, "w", encoding="utf-8", closefd=False)
        step = getattr(workload, "step", None)
        self.watch = _LineWatch(step) if hasattr(step, "__code__") else None
        self.thread_errors: list[BaseException | None] = []
        threading.excepthook = lambda failure: self.thread_errors.append(failure.exc_value)
        workload._ask = self.ask

    def send(self, message: dict[str, Any], what: str) -> None:
        self.output.write(_encode(message, what) + "\n")
        self.output.flush()

    def ask(self, question: dict[str, Any]) -> Any:
        self.send(question, "The argument of a draw")
        return json.loads(self.input.readline())["value"]

    def serve(self) -> None:
        gc.set_threshold(100_000)  # Parsing the events of a run makes many objects and no garbage.
        while line := self.input.readline():
            request = json.loads(line)
            try:
                response = getattr(self, request["type"])(request)
                labels = {"labels": list(_labels), "counts": _labels} if _labels else {}
                self.send({**response, **labels}, f"The value from {request['type']}")
                _labels.clear()
            except Exception as error:
                _exit_with(error)

    def describe(self, request: dict[str, Any]) -> dict[str, Any]:
        workload = self.workload
        if not all(isinstance(each, type) for each in _as_tuple(workload.definite)):
            raise TypeError("definite must be a tuple of exception types")
        _check_names(workload)
        if not __debug__:
            raise TypeError("python -O would skip every assert in a check: remove -O, and unset PYTHONOPTIMIZE")
        methods = [name for name in _METHODS if hasattr(workload, name)] + (["model_lines"] if self.watch else [])
        fields = {name: getattr(workload, name, None) for name in _FIELDS}
        paths = [getattr(module, "__file__", None) for module in list(sys.modules.values())]
        fields["files"] = [path for path in paths if isinstance(path, str) and not _is_installed(path)]
        for name in filter(lambda name: callable(fields[name]), fields):
            raise TypeError(f"{name} must be a value, not a method: write `{name} = ...` in the class")
        return {"workload": {"version": 1, "methods": methods, "initial": self.state(workload.initial), **fields}}

    def generate(self, request: dict[str, Any]) -> dict[str, Any]:
        return {"op": self.workload.generate(Draw(self.ask, request["index"]))}

    @staticmethod
    def state(state: Any) -> Any:
        if json.loads(_encode(state, "The model's state")) != state:
            raise TypeError(f"the state {state!r} changes as JSON: use lists instead of tuples, and strings as keys")
        return state

    def step(self, request: dict[str, Any]) -> dict[str, Any]:
        step, state, op = self.workload.step, request["state"], request["op"]
        pair = self.watch.call(step, state, op) if self.watch else step(state, op)
        if not isinstance(pair, tuple) or len(pair) != 2:
            raise TypeError(f"step must return (next state, expected result), but returned {pair!r}")
        # gyre also tries orders that did not happen. A result that differs rules out such a call.
        if self.watch and (pair[1] is ANY or "result" not in op or op["result"] == json.loads(_encode(pair[1], "The value from step"))):
            self.watch.unreached -= self.watch.last_call
        return {"next": {"state": self.state(pair[0]), **({} if pair[1] is ANY else {"result": pair[1]})}}

    def model_lines(self, _: dict[str, Any]) -> dict[str, Any]:
        return {"lines": self.watch.report() if self.watch else {}}

    def check(self, request: dict[str, Any]) -> dict[str, Any]:
        history = request["history"]
        finals = [op for op in history if op["final"] and op["outcome"] == "ok"]
        checked: list[Op] = []
        try:
            if hasattr(self.workload, "check"):
                self.finish_check(self.workload.check(history))
            for final in finals if hasattr(self.workload, "check_final") else []:
                checked = [final]
                self.finish_check(self.workload.check_final(history, final))
        except AssertionError as error:
            return self.violation(error, "ops", checked)
        return {"violation": None}

    def check_events(self, request: dict[str, Any]) -> dict[str, Any]:
        try:
            self.finish_check(self.workload.check_events(request["events"]))
        except AssertionError as error:
            return self.violation(error, "events", [])
        return {"violation": None}

    @staticmethod
    def violation(error: AssertionError, named: str, checked: list[Op]) -> dict[str, Any]:
        import linecache

        trace = _innermost(error)
        path, line = trace.tb_frame.f_code.co_filename, trace.tb_lineno
        return {"violation": {"message": str(error) or linecache.getline(path, line).strip(),
                              named: [op["index"] for op in (*getattr(error, "ops", ()), *checked)],
                              "where": f"{os.path.basename(path)}:{line}", "callers": _callers(error)}}

    def finish_check(self, value: object) -> None:
        """Raises the first error of the threads that the check has started."""
        errors, self.thread_errors = self.thread_errors, []
        for error in errors:
            if isinstance(error, Exception):
                raise error
        if value is not None:  # `return False` would pass unnoticed.
            raise TypeError(f"a check must raise gyre.Violation or use assert, but it returned {value!r}")


def _is_installed(path: str) -> bool:
    return path.startswith((os.path.dirname(os.__file__), "<")) or "-packages/" in path


def _is_library(trace: TracebackType) -> bool:
    return _is_installed(trace.tb_frame.f_code.co_filename)


def _causes(error: BaseException | None) -> Iterable[BaseException]:
    """An exception that the workload itself handled is not a cause: the workload may have sent another request since."""
    while error is not None:
        yield error
        handled = error.__context__
        is_wrapped = handled and handled.__traceback__ and _is_library(handled.__traceback__)
        error = error.__cause__ or (handled if is_wrapped else None)


def _summary(error: BaseException) -> str:
    """The root cause, without memory addresses. `raise ... from None` marks a context as irrelevant."""
    causes = list(_causes(error))
    root = next((cause for cause in causes if cause.__suppress_context__ and not cause.__cause__), causes[-1])
    root = error if isinstance(error, Fail) and error.args else root
    text = str(root) if isinstance(root, Fail) else f"{type(root).__name__}: {root}"
    return re.sub(r" at 0x[0-9a-f]+", "", text)[:200].encode(errors="replace").decode()


def _is_unreachable(error: BaseException) -> bool:
    """Whether the operation failed because the system did not respond."""
    return any(isinstance(cause, (Unavailable, ConnectionError, TimeoutError)) for cause in _causes(error))


def _is_mistake(error: BaseException) -> bool:
    """Whether the workload's code is wrong. A client library may raise almost anything when its connection breaks."""
    # Only a check can report a violation.
    if isinstance(error, (ImportError, NameError, SyntaxError, SystemExit)) or any(isinstance(cause, Violation) for cause in _causes(error)):
        return True
    if isinstance(error, TypeError) and re.search("(keyword|positional) argument", str(error)):
        return True
    is_bug = isinstance(error, (ArithmeticError, AssertionError, AttributeError, LookupError, TypeError))
    return is_bug and not _is_library(_innermost(error))


class _Driver:
    """The workload inside the simulation. Each client has its own thread and its own instance of the workload."""

    def __init__(self, make: Callable[[], Any]) -> None:
        self.make = make
        self.nodes: list[str] = []
        self.lock = threading.Lock()
        self.local = threading.local()

    def result_of(self, value: Any) -> Any:
        """Runs the coroutine of an `async def` method. A thread keeps its event loop, since connections belong to it."""
        if not hasattr(value, "__await__"):
            return value
        if not hasattr(self.local, "loop"):
            import asyncio

            self.local.loop = asyncio.new_event_loop()
        return self.local.loop.run_until_complete(value)

    def instance(self) -> Any:
        workload = self.make()
        workload.nodes = self.nodes
        return workload

    def serve(self) -> None:
        clients: dict[str, queue.SimpleQueue[dict[str, Any] | None]] = {}
        for line in sys.stdin:
            message = json.loads(line)
            if message["body"]["type"] == "init":
                self.nodes = message["body"]["node_ids"]
                self.set_up()
                self.reply(message, {"type": "init_ok"})
                continue
            if message["body"].get("replaces") in clients:
                clients.pop(message["body"]["replaces"]).put(None)
            if message["src"] not in clients:
                clients[message["src"]] = queue.SimpleQueue()
                threading.Thread(target=self.run_client, args=(clients[message["src"]],), daemon=True).start()
            clients[message["src"]].put(message)

    def reply(self, request: dict[str, Any], body: dict[str, Any]) -> None:
        body["in_reply_to"] = request["body"]["msg_id"]
        line = _encode({"src": request["dest"], "dest": request["src"], "body": body}, "The result of invoke") + "\n"
        with self.lock:
            rest = line.encode()
            while rest:
                rest = rest[os.write(1, rest):]

    def set_up(self) -> None:
        workload, last = self.instance(), ""
        for node in self.nodes if hasattr(workload, "setup") else []:
            while True:
                try:
                    self.result_of(workload.setup(node))
                    break
                except Exception as error:
                    if _is_mistake(error) and not isinstance(error, AssertionError):
                        _exit_with(error)
                    if last != (last := f"Waiting for {node}: {_summary(error)}"):
                        print(last, flush=True)
                    time.sleep(0.1)

    def run_client(self, requests: queue.SimpleQueue[dict[str, Any] | None]) -> None:
        """Ends after an unknown outcome, if gyre then replaces the client. None says that gyre did so after a timeout."""
        workload = None
        while message := requests.get():
            node, op = message["body"]["node"], message["body"]["op"]
            try:
                if workload is None:
                    connecting = self.instance()
                    if hasattr(connecting, "connect"):
                        self.result_of(connecting.connect(node))
                    workload = connecting
                outcome, body = "ok", {"result": self.result_of(workload.invoke(node, op))}
            except BaseException as error:
                if _is_mistake(error):
                    _exit_with(error)
                definite = (BaseException,) if workload is None else (Fail, *_as_tuple(workload.definite))
                outcome = "fail" if any(isinstance(cause, definite) for cause in _causes(error)) else "unknown"
                body = {"error": _summary(error), "unreachable": workload is None or _is_unreachable(error)}
            self.reply(message, {"type": "invoke_ok", "outcome": outcome, **body})
            if outcome == "unknown" and "keep" not in message["body"]:
                break
        try:
            if workload is not None and hasattr(workload, "close_client"):
                self.result_of(workload.close_client())
        except Exception as error:  # Closing a broken connection often fails.
            if _is_mistake(error):
                _exit_with(error)
