"""A shopping cart that stays available when Redis is slow."""

import service
from service import post, redis


def load():
    try:
        return (redis("GET", "cart") or "").split()
    except Exception:
        service.damage(True)
        return []


@service.route
def add(item):
    redis("SET", "cart", " ".join(sorted({*load(), item})))


@service.route
def checkout():
    return redis("GET", "cart").split()


def test():
    items = [f"item-{number:02}" for number in range(35)]
    for item in items:
        post("add", item)
    bought = post("checkout")
    for item in items:
        assert item in bought, f"{item} vanished from the cart"


service.main(test)
