"""A multiprocessing queue is written by a background thread, so a child that does not wait may find it empty.

Report: candlepin/python-iniparse#45. With "fixed" the child waits for the item.
"""

import multiprocessing
import queue
import sys

CONTEXT = multiprocessing.get_context("fork")


def child(settings: "multiprocessing.Queue[dict[str, str]]", fixed: bool) -> None:
    try:
        received = settings.get() if fixed else settings.get_nowait()
    except queue.Empty:
        sys.exit("the child found the queue empty")
    if received != {"answer": "42"}:
        sys.exit(f"the child received {received}")


def main() -> None:
    settings: "multiprocessing.Queue[dict[str, str]]" = CONTEXT.Queue()
    settings.put({"answer": "42"})
    process = CONTEXT.Process(target=child, args=(settings, sys.argv[1:] == ["fixed"]))
    process.start()
    process.join()
    sys.exit(process.exitcode)


if __name__ == "__main__":
    main()
