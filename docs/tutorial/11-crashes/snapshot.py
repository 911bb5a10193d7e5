#!/usr/bin/env python3
import json
import os
import sys

from step1_map import Map, run

mode = sys.argv[1]


def write(name, data):
    with open(name, "w", encoding="utf-8") as file:
        json.dump(data, file)
        file.flush()
        os.fsync(file.fileno())


def sync_directory():
    directory = os.open(".", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


class Store(Map):
    """Writes the whole map to a file after each change."""

    def __init__(self, node):
        super().__init__(node)
        if os.path.exists("map"):
            with open("map", encoding="utf-8") as file:
                self.values = dict(json.load(file))

    def on_request(self, request):
        reply = self.apply(request["body"])
        if reply["type"] in ("write_ok", "cas_ok"):
            self.save(list(self.values.items()))
        return reply

    def save(self, data):
        if mode == "overwrite":
            write("map", data)
        else:
            write("map.new", data)
            os.rename("map.new", "map")
        if mode == "sync":
            sync_directory()


run(Store)
