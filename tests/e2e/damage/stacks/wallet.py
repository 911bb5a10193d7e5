"""A wallet. A deposit counts once, however often it is retried."""

import service
from service import post, redis


@service.route
def deposit(receipt, amount):
    if not redis("HEXISTS", "receipts", receipt):
        service.damage(service.again(receipt))
        redis("INCRBY", "balance", amount)
        redis("HSET", "receipts", receipt, amount)


@service.route
def balance():
    return int(redis("GET", "balance"))


def test():
    for number in range(30):
        post("deposit", f"receipt-{number:02}", 7)
    total = post("balance")
    assert total == 210, f"the balance is {total} instead of 210"


service.main(test)
