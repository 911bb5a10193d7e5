"""The published test suites: how to build and start each test program, and how to read its results."""
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Dict, List, Sequence

PYTHON = "/usr/bin/python3"
GO = "/usr/bin/go"
ASYNCIO_MODULES = """base_events buffered_proto events futures locks proactor_events selector_events sendfile server
    sock_lowlevel sslproto streams subprocess tasks threads timeouts unix_events""".split()
CPYTHON_MODULES = """concurrent_futures epoll fcntl logging mmap multiprocessing_fork openpty os poll posix pty
    resource select selectors shutil signal socket ssl subprocess thread threading threadsignals time wait3
    wait4""".split() + [f"asyncio.test_{name}" for name in ASYNCIO_MODULES]
GO_PACKAGES = """archive/tar bufio context crypto/rand crypto/tls database/sql expvar internal/poll internal/singleflight
    io io/fs io/ioutil log log/syslog math/rand mime/multipart net net/http net/http/cgi net/http/fcgi net/http/httptest
    net/http/httputil net/rpc net/rpc/jsonrpc net/smtp os os/exec os/signal os/user path/filepath runtime/debug
    runtime/metrics sync sync/atomic syscall testing/fstest time""".split()

PASS, FAIL, SKIP, STARTED = "pass", "fail", "skip", "started"
Results = Dict[str, str]


@dataclass(frozen=True)
class Program:
    """A program with several tests, such as a module of CPython or a package of Go."""
    suite: str
    name: str
    list_tests: Callable[[], List[str]]
    command: Callable[[Sequence[str]], List[str]]
    parse: Callable[[str], Results]
    directory: str = ""  # empty for a new directory


def output_of(*command: str, directory: str = ".") -> str:
    return subprocess.run(command, cwd=directory, check=True, stdout=subprocess.PIPE, text=True).stdout


def parse_unittest(output: str) -> Results:
    return {name: state for state, name in re.findall(r"@@ (pass|fail|skip|started) (\S+)$", output, re.M)}


def parse_go(output: str) -> Results:
    results = dict.fromkeys(re.findall(r"=== RUN +([^\s/]+)$", output, re.M), STARTED)
    results.update((name, state.lower()) for state, name in re.findall(r"--- (PASS|FAIL|SKIP): ([^\s/]+) ", output))
    return results


def cpython(module: str) -> Program:
    driver = [PYTHON, "-B", str(Path(__file__).resolve().with_name("unittest_driver.py")), f"test.test_{module}"]
    return Program("cpython", module, lambda: output_of(*driver).split(), lambda tests: [*driver, *tests],
                   parse_unittest)


def go(package: str, build: Path, tool: str = GO) -> Program:
    binary = str(build / (package.replace("/", "-") + ".test"))
    directory = output_of(tool, "list", "-f", "{{.Dir}}", package).strip()

    def list_tests() -> List[str]:
        # Debian omits the time zone files that the tests of `time` read.
        output_of(tool, "test", "-vet=off", "-tags=timetzdata" if package == "time" else "-tags=", "-c", "-o", binary, package)
        return output_of(binary, "-test.list", "^Test", directory=directory).split()

    def command(tests: Sequence[str]) -> List[str]:
        return [binary, "-test.short", "-test.v", "-test.run", f"^({'|'.join(tests)})$"]

    return Program("go", package, list_tests, command, parse_go, directory)


def all_programs(build: Path) -> List[Program]:
    return [cpython(module) for module in CPYTHON_MODULES] + [go(package, build) for package in GO_PACKAGES]
