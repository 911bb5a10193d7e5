"""A client of the order service, as it is published on localhost."""

import os
import pathlib
import time
import uuid

import pytest
import requests

CERTIFICATE = str(pathlib.Path(__file__).parents[1] / "certs/localhost.crt")
PATIENCE_SECONDS = int(os.environ.get("PATIENCE_SECONDS", "120"))


class Shop:
    def __init__(self):
        self.session = requests.Session()
        self.session.trust_env = False
        self.session.verify = CERTIFICATE

    def request(self, method, path, base="https://localhost:8443", **options):
        """Repeats the request during an outage. All requests of the API are idempotent."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            try:
                response = self.session.request(method, base + path, timeout=15, **options)
                if response.status_code not in (502, 503, 504):
                    return response
                problem = f"status {response.status_code}"
            except requests.exceptions.SSLError as error:
                if "CERTIFICATE_VERIFY_FAILED" in str(error):
                    raise
                problem = error
            except (requests.ConnectionError, requests.Timeout, requests.exceptions.ChunkedEncodingError) as error:
                problem = error
            assert time.monotonic() < deadline, f"{method} {path} keeps failing: {problem}"
            time.sleep(0.5)

    def add_product(self, price_cents, stock):
        sku = str(uuid.uuid4())
        assert self.request("PUT", f"/products/{sku}", json={"price_cents": price_cents, "stock": stock}).status_code == 204
        return sku

    def stock(self, sku):
        return self.request("GET", f"/products/{sku}").json()["stock"]

    def await_listing(self, sku, stock):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while (listed := self.request("GET", f"/catalog/{sku}").json()["stock"]) > stock:
            assert time.monotonic() < deadline, f"the catalog still lists {listed} of {sku} instead of {stock}"
            time.sleep(2)

    def order(self, sku, quantity, key=None):
        return self.request("POST", "/orders", json={"sku": sku, "quantity": quantity}, headers={"Idempotency-Key": key or str(uuid.uuid4())})

    def paid_order(self, order_id):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            response = self.request("GET", f"/orders/{order_id}")
            assert response.status_code == 200, f"order {order_id} is lost"
            if response.json()["status"] == "paid":
                return response.json()
            assert time.monotonic() < deadline, f"order {order_id} is never paid"
            time.sleep(0.2)


@pytest.fixture
def new_shop():
    return Shop


@pytest.fixture
def shop():
    return Shop()
