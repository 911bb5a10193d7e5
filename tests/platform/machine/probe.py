"""Prints one line "@SOURCE OUTCOME" for each source of variation in CPython."""

import time


def say(source: str, outcome: object) -> None:
    print("@py_" + source, outcome)


say("set_of_strings", "".join(set("abc")))
say("hash_by_address_mod4", hash((object(), 1)) % 4)
time.time_ns()
first, second = time.time_ns(), time.time_ns()
say("two_reads_same_us", first // 1000 == second // 1000)
first = time.time_ns()
sorted(str(i) for i in range(2000))
say("same_ms_around_work", first // 10**6 == time.time_ns() // 10**6)
