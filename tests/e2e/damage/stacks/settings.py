"""Settings in Redis, with a cache in the application that also saves redundant writes."""

import service
from service import post, redis

cache = {}


@service.route
def put(name, value):
    service.damage(cache.get(name) == value)
    if cache.get(name) != value:
        cache[name] = value
        redis("HSET", "settings", name, value)
        redis("PUBLISH", "changes", name)


@service.route
def export():
    return redis("HGETALL", "settings")


def test():
    wanted = {f"flag-{number:02}": f"level{number % 3}" for number in range(35)}
    for name, value in wanted.items():
        post("put", name, value)
    assert post("export") == wanted, "the export differs"


service.main(test)
