#!/usr/bin/env python3
from step1_map import run
from step3_log import Log


class Reads(Log):
    """Reads go through the log, too."""

    def serve(self, request):
        return self.append(request)


if __name__ == "__main__":
    run(Reads)
