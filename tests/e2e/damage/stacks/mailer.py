"""A mail queue. A scheduler calls `deliver` for one mail at a time."""

import service
from service import post, redis


@service.route
def submit(mails):
    redis("RPUSH", "outgoing", *mails.split(","))


@service.route
def deliver(tick):
    service.damage(service.again(tick))
    mail = redis("LPOP", "outgoing")
    if mail is not None and not redis("SISMEMBER", "blocked", mail):
        redis("SADD", "delivered", mail)


@service.route
def delivered():
    return sorted(redis("SMEMBERS", "delivered"))


def test():
    mails = [f"mail-{number:02}" for number in range(25)]
    post("submit", ",".join(mails))
    for tick in range(35):
        post("deliver", f"tick-{tick:02}")
    done = post("delivered")
    for mail in mails:
        assert mail in done, f"{mail} was never delivered"


service.main(test)
