"""Compares the requests that gyre decodes with those that tshark finds in the capture of the same run."""

from __future__ import annotations

import collections
import json
import subprocess

# Servers on other ports than the protocol's own.
DECODE_AS = ("-d", "tcp.port==8000,http", "-d", "tcp.port==2379,http2", "-d", "tcp.port==2380,http")


def fields(capture: str, shown: str, *names: str) -> list[dict[str, list[str]]]:
    """Names come from the capture itself, and never from DNS."""
    command = ["tshark", "-r", capture, "-N", "n", "-o", "tcp.check_checksum:TRUE", "-o", "ip.check_checksum:TRUE", *DECODE_AS,
               "-Y", shown, "-T", "json", *(f"-e{name}" for name in names)]
    return [frame["_source"]["layers"] for frame in json.loads(subprocess.run(command, capture_output=True, check=True).stdout)]


def errors(capture: str) -> list[dict[str, list[str]]]:
    return fields(capture, "_ws.malformed || _ws.expert.severity == error", "frame.number", "_ws.expert.message")


def requests_of_tshark(capture: str) -> collections.Counter[tuple[str, str, str]]:
    found: collections.Counter[tuple[str, str, str]] = collections.Counter()
    for frame in fields(capture, "http.request || http2.headers.path || pgsql.query || mysql.query || (resp && tcp.dstport == 6379)",
                        "ip.src_host", "ip.dst_host", "http.request.method", "http.request.uri", "http2.headers.path", "pgsql.query",
                        "mysql.query", "resp.array.length", "resp.bulk_string.value"):
        texts = [" ".join(pair) for pair in zip(frame.get("http.request.method", []), frame.get("http.request.uri", []))]
        texts += [f"gRPC {path}" for path in frame.get("http2.headers.path", [])] + frame.get("pgsql.query", []) + frame.get("mysql.query", [])
        words = (bytes.fromhex(word.replace(":", "")).decode() for word in frame.get("resp.bulk_string.value", []))
        texts += [" ".join(next(words) for _ in range(int(length))) for length in frame.get("resp.array.length", [])]
        found.update((frame["ip.src_host"][0], frame["ip.dst_host"][0], text) for text in texts)
    return found


def requests_of_gyre(lines: str) -> collections.Counter[tuple[str, str, str]]:
    """`lines` is the output of `gyre journal --requests --json`."""
    return collections.Counter((call["from"], call["to"], call["request"]) for call in map(json.loads, lines.splitlines())
                               if call["protocol"] not in ("tcp", "tls") and not call["request"].startswith("log in as "))
