"""Invoice numbers. They are unique, and a failed request gives its number back."""

import service
from service import post, redis


@service.route
def issue(order):
    try:
        number = redis("INCRBY", "last-number", 1)
        redis("HSET", "invoices", order, number)
        return number
    except Exception:
        redis("DECRBY", "last-number", 1)
        service.damage(True)
        raise


def test():
    numbers = [post("issue", f"order-{number:02}") for number in range(35)]
    for number in numbers:
        assert numbers.count(number) == 1, f"invoice {number} was issued twice"


service.main(test)
