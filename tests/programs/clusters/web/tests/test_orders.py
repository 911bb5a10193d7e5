import os
import time
from concurrent.futures import ThreadPoolExecutor

TRAFFIC_SECONDS = int(os.environ.get("TRAFFIC_SECONDS", "120"))


def test_http_redirects_to_https(shop):
    response = shop.request("GET", "/health", base="http://localhost:8080")
    assert (response.url, response.json()) == ("https://localhost:8443/health", {"status": "ok"})


def test_an_order_is_paid(shop):
    sku = shop.add_product(price_cents=250, stock=10)
    order = shop.paid_order(shop.order(sku, 3).json()["id"])
    assert order["charged_cents"] == 750
    assert shop.stock(sku) == 7


def test_a_repeated_request_orders_once(shop):
    sku = shop.add_product(price_cents=100, stock=10)
    first, second = (shop.order(sku, 2, key=f"cart-{sku}").json()["id"] for _ in range(2))
    assert first == second
    assert shop.paid_order(first)["charged_cents"] == 200
    assert shop.stock(sku) == 8


def test_bad_orders_are_rejected(shop):
    sku = shop.add_product(price_cents=100, stock=1)
    assert [shop.order(*order).status_code for order in ((sku, 0), (sku, 2), ("unknown", 1))] == [400, 409, 404]
    assert shop.stock(sku) == 1


def test_concurrent_buyers_get_no_more_than_the_stock(shop, new_shop):
    sku = shop.add_product(price_cents=100, stock=3)
    with ThreadPoolExecutor(6) as buyers:
        responses = list(buyers.map(lambda _: new_shop().order(sku, 1), range(6)))
    assert sum(response.ok for response in responses) == 3
    assert shop.stock(sku) == 0


def test_steady_traffic_is_charged_exactly_once(shop):
    sku = shop.add_product(price_cents=100, stock=10_000)
    orders = []
    end = time.monotonic() + TRAFFIC_SECONDS
    while time.monotonic() < end:
        response = shop.order(sku, 1)
        assert response.ok, response.text
        orders.append(response.json()["id"])
        shop.await_listing(sku, 10_000 - len(orders))
        time.sleep(1)
    assert [shop.paid_order(order)["charged_cents"] for order in orders] == [100] * len(orders)
    assert shop.stock(sku) == 10_000 - len(orders)
