"""Runs gyre from pytest. The first test fails until the server is fixed."""

import gyre


def test_saved_failures() -> None:
    gyre.replay("seeds")


def test_a_short_sweep() -> None:
    gyre.sweep("default", "--seeds", "1-1", "--time-limit", 1)
