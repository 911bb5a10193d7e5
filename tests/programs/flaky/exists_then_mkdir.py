"""Tests in parallel processes each see that a shared folder is missing and make it; the second one fails.

Report: approvals/ApprovalTests.Python#169. With "fixed" a folder that exists is no error.
"""

import multiprocessing
import sys
import tempfile
from pathlib import Path


def write_result(folder: Path, name: str, fixed: bool) -> None:
    try:
        if not folder.exists():
            folder.mkdir(exist_ok=fixed)
    except FileExistsError:
        sys.exit(f"{name}: the folder exists already")
    (folder / name).write_text("received\n")


def main() -> None:
    fixed = sys.argv[1:] == ["fixed"]
    context = multiprocessing.get_context("fork")
    with tempfile.TemporaryDirectory() as root:
        folder = Path(root, "results")
        tests = [context.Process(target=write_result, args=(folder, name, fixed)) for name in ("first", "second")]
        for test in tests:
            test.start()
        for test in tests:
            test.join()
    sys.exit(1 if any(test.exitcode for test in tests) else 0)


if __name__ == "__main__":
    main()
