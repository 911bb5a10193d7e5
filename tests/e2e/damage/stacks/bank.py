"""Transfers between two accounts."""

import service
from service import post, sql


@service.route
def setup():
    sql("CREATE TABLE IF NOT EXISTS accounts SELECT 'ann' AS name, 500 AS cents UNION SELECT 'bob', 500")
    sql("CREATE TABLE IF NOT EXISTS transfers (id VARCHAR(20) PRIMARY KEY)")


@service.route
def transfer(name, cents):
    sql("BEGIN")
    if sql("INSERT IGNORE INTO transfers VALUES (%s)", name):
        sql("UPDATE accounts SET cents = cents - %s WHERE name = 'ann'", int(cents))
        sql("CREATE TABLE IF NOT EXISTS audit (id TEXT)")
        sql("INSERT INTO audit VALUES (%s)", name)
        sql("UPDATE accounts SET cents = cents + %s WHERE name = 'bob'", int(cents))
        return sql("COMMIT")
    service.damage(True)
    return sql("ROLLBACK")


@service.route
def total():
    return sum(cents for cents, in sql("SELECT cents FROM accounts"))


def test():
    post("setup")
    for number in range(16):
        post("transfer", f"transfer-{number:02}", 3)
    cents = post("total")
    assert cents == 1000, f"the accounts hold {cents} cents"


service.main(test)
