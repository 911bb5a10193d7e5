#!/usr/bin/env python3
import json
import sys

from step1_map import run
from step4_reads import Reads


class Asserting(Reads):
    """Asserts that nothing is removed from the log once it is committed."""

    def on_append(self, request):
        committed = self.log[:self.committed + 1]
        reply = super().on_append(request)
        holds = self.log[:len(committed)] == committed
        print(json.dumps({"antithesis_assert": {"assert_type": "always", "condition": holds,
                                                "message": "what is committed stays"}}), file=sys.stderr, flush=True)
        return reply


if __name__ == "__main__":
    run(Asserting)
