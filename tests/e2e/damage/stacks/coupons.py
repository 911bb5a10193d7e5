"""Coupons. Each can be redeemed by one customer."""

import service
from service import post, sql


@service.route
def setup():
    sql("CREATE TABLE IF NOT EXISTS redeemed (coupon VARCHAR(20) PRIMARY KEY, customer TEXT)")


@service.route
def redeem(coupon, customer):
    granted = sql("INSERT IGNORE INTO redeemed VALUES (%s, %s)", coupon, customer) == 1
    service.damage(not granted and customer == "ann")
    return {"granted": granted, "count": sql("SELECT COUNT(*) FROM redeemed WHERE customer = %s", customer)[0][0]}


def test():
    post("setup")
    granted = [post("redeem", f"coupon-{number:02}", "ann")["granted"] for number in range(25)]
    assert not post("redeem", "coupon-00", "bob")["granted"], "bob got the coupon of ann"
    assert all(granted), f"ann got {sum(granted)} of 25 discounts"


service.main(test)
