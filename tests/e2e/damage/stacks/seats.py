"""Seat reservations. Each guest gets the first free seat."""

import service
from service import post, sql


@service.route
def setup():
    sql("CREATE TABLE IF NOT EXISTS seats (guest VARCHAR(20) PRIMARY KEY, seat INT)")


@service.route
def reserve(guest):
    sql("BEGIN")
    seat = sql("SELECT COALESCE(MAX(seat), 100) + 1 FROM seats")[0][0]
    sql("REPLACE INTO seats VALUES (%s, %s)", guest, seat)
    sql("COMMIT")
    service.damage(service.again(seat))
    return seat


def test():
    post("setup")
    seats = []
    service.together(lambda: seats.extend([post("reserve", f"guest-{number:02}") for number in range(20)]),
                     lambda: seats.extend([post("reserve", f"member-{number:02}") for number in range(3)]))
    assert len(seats) == 23
    for seat in seats:
        assert seats.count(seat) == 1, f"seat {seat} has two guests"


service.main(test)
