"""All rows, by group."""

from __future__ import annotations

import importlib

from row import ROWS, Row

GROUPS = {"connections": "Connections and timeouts", "partitions": "Partitions and lost packets",
          "deployments": "Resets, slow links and replacements",
          "files": "Files and fsync", "short_writes": "Short writes", "damage": "Damaged files", "power": "Power failures"}


def rows() -> dict[str, Row]:
    """By name, in the order in which they are written."""
    for group in GROUPS:
        importlib.import_module(group)
    return ROWS
