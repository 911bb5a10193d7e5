"""Accounts. Each user has a profile, and is listed in the directory."""

import service
from service import post, redis


@service.route
def register(user):
    if redis("SETNX", f"profile:{user}", "new"):
        redis("HSET", "plans", user, "free")
        redis("SADD", "directory", user)
        return "created"
    service.damage(True)
    return "exists"


@service.route
def directory():
    return sorted(redis("SMEMBERS", "directory"))


def test():
    users = [f"user-{number:02}" for number in range(30)]
    for user in users:
        post("register", user)
    listed = post("directory")
    for user in users:
        assert user in listed, f"{user} is not in the directory"


service.main(test)
