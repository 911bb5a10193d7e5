"""Runs gyre from pytest. The first test fails until the server is fixed."""

import gyre


def test_release_survives_a_crash() -> None:
    gyre.replay("seeds/release.json")


def test_seats_without_faults() -> None:
    gyre.sweep("-w", "./seats.py", "--serve", "./seatd.py 8000", "--time-limit", 2, "--seeds", "1-3")
