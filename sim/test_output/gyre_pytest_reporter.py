"""A pytest plugin that reports each test to gyre, in the JSON format of jest. PYTEST_DONT_REWRITE

gyre loads it through two environment variables. The plugin restores both before pytest loads any conftest.py.
"""

import json
import os
import sys
from typing import Any, Dict

DIRECTORY = os.path.dirname(__file__)
REPORT = os.path.join(os.path.dirname(DIRECTORY), "report")

tests: Dict[str, Dict[str, Any]] = {}


def remove_first_entry(variable: str, separator: str) -> None:
    rest = os.environ.pop(variable, "").partition(separator)[2]
    if rest:
        os.environ[variable] = rest


def name_of(node_id: str) -> str:
    """The name in pytest's JUnit XML, which seed files store."""
    address, bracket, parameters = node_id.partition("[")
    path, *names = address.split("::")
    module = path[:-3] if path.endswith(".py") else path
    return ".".join([module.replace("/", "."), *names]) + bracket + parameters


def pytest_runtest_logreport(report: Any) -> None:
    test = tests.setdefault(report.nodeid, {"fullName": name_of(report.nodeid), "status": "skipped", "invocations": 1})
    if report.outcome == "rerun":
        test["invocations"] += 1
    elif test["status"] == "failed":
        return
    elif report.failed:
        crash = getattr(report.longrepr, "reprcrash", None)
        test.update(status="failed", message=str(crash.message if crash else report.longrepr))
    elif report.skipped and hasattr(report, "wasxfail"):
        test.update(status="passed", failing=True)
    elif report.passed and report.when == "call":
        test["status"] = "passed"


def pytest_collectreport(report: Any) -> None:
    if not report.passed:
        pytest_runtest_logreport(report)


def pytest_unconfigure() -> None:
    try:
        with open(REPORT, "w", encoding="utf-8") as file:
            json.dump({"testResults": list(tests.values())}, file)
    except OSError:
        pass  # A test may have dropped its privileges. gyre then reads pytest's output.


remove_first_entry("PYTHONPATH", ":")
remove_first_entry("PYTEST_PLUGINS", ",")
sys.path[:] = [path for path in sys.path if path != DIRECTORY]
