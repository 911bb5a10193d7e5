"""The test expects the threads of a pool to make their calls in the order in which these were submitted.

Report: canonical/cloud-init#5052. With "fixed" any order will do.
"""

import sys
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

DELAYS = [0, 100, 200, 300, 400]


def main() -> None:
    try_after = mock.Mock()
    with ThreadPoolExecutor(max_workers=len(DELAYS)) as pool:
        for delay in DELAYS:
            pool.submit(try_after, milliseconds=delay)
    seen = [call.kwargs["milliseconds"] for call in try_after.call_args_list]
    if sys.argv[1:] == ["fixed"]:
        seen.sort()
    if seen != DELAYS:
        sys.exit(f"the calls came in the order {seen}")


if __name__ == "__main__":
    main()
