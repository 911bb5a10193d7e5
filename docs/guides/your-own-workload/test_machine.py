"""A Hypothesis state machine for the sample server. gyre runs it as a client."""

import http.client
import time

from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, rule


def post(path: str) -> int:
    """Waits while the server is down. A refused request has no effect, so it is safe to repeat."""
    while True:
        try:
            connection = http.client.HTTPConnection("n0", 8000)
            connection.request("POST", path)
            return connection.getresponse().status
        except ConnectionRefusedError:
            time.sleep(0.1)


class Seats(RuleBasedStateMachine):
    @rule(seat=st.integers(0, 2))
    def hold_and_release(self, seat: int) -> None:
        assert post(f"/hold/{seat}/ann") == 200, "a free seat is taken"
        assert post(f"/release/{seat}/ann") == 200
        time.sleep(0.5)


TestSeats = Seats.TestCase
TestSeats.settings = settings(max_examples=5, stateful_step_count=5, deadline=None, database=None)
