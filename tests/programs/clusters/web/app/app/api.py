"""The HTTP API of the order service. An order reserves stock at once, and the worker charges for it later."""

from flask import Flask, abort, request
from flask.typing import ResponseReturnValue

from backends import BUG, OUTAGES, UNPAID, database, queue

CACHE_SECONDS = 5
app = Flask(__name__)


def unavailable(error: Exception) -> ResponseReturnValue:
    app.logger.error("backend unavailable: %s", error)
    return {"error": "try again"}, 503


for outage in OUTAGES:
    app.register_error_handler(outage, unavailable)


@app.get("/health")
def health() -> ResponseReturnValue:
    with database.transaction() as cursor:
        cursor.execute("SELECT 1")
    queue.ping()
    return {"status": "ok"}


@app.put("/products/<sku>")
def add_product(sku: str) -> ResponseReturnValue:
    product = request.get_json()
    with database.transaction() as cursor:
        cursor.execute("INSERT INTO products VALUES (%s, %s, %s) ON CONFLICT DO NOTHING",
                       (sku, product["price_cents"], product["stock"]))
    return "", 204


@app.get("/products/<sku>")
def get_product(sku: str) -> ResponseReturnValue:
    with database.transaction() as cursor:
        cursor.execute("SELECT * FROM products WHERE sku = %s", (sku,))
        return cursor.fetchone() or abort(404)


@app.get("/catalog/<sku>")
def get_listing(sku: str) -> ResponseReturnValue:
    """The stock for display. An order invalidates it. If that fails, it is stale until it expires."""
    stock = queue.get(f"stock:{sku}")
    if stock is None:
        with database.transaction() as cursor:
            cursor.execute("SELECT stock FROM products WHERE sku = %s", (sku,))
            stock = (cursor.fetchone() or abort(404))["stock"]
        queue.set(f"stock:{sku}", stock, ex=None if BUG == "stale-cache" else CACHE_SECONDS)
    return {"stock": int(stock)}


@app.post("/orders")
def place_order() -> ResponseReturnValue:
    key = request.headers.get("Idempotency-Key") or abort(400)
    sku, quantity = request.get_json().get("sku"), request.get_json().get("quantity")
    if not isinstance(quantity, int) or quantity < 1:
        abort(400)
    with database.transaction() as cursor:
        # The lock also makes a retry wait for the request that it repeats.
        lock = "" if BUG == "no-lock" else "FOR UPDATE"
        cursor.execute(f"SELECT stock FROM products WHERE sku = %s {lock}", (sku,))
        product = cursor.fetchone() or abort(404)
        cursor.execute("SELECT id FROM orders WHERE idempotency_key = %s", (key,))
        if known := cursor.fetchone():
            return known, 200
        if product["stock"] < quantity:
            return {"error": "out of stock"}, 409
        cursor.execute("UPDATE products SET stock = %s WHERE sku = %s", (product["stock"] - quantity, sku))
        cursor.execute("INSERT INTO orders (idempotency_key, sku, quantity) VALUES (%s, %s, %s) RETURNING id",
                       (None if BUG == "late-key" else key, sku, quantity))
        order = cursor.fetchone()
    # If this fails, the worker finds the order when it is overdue.
    queue.rpush(UNPAID, order["id"])
    queue.delete(f"stock:{sku}")
    if BUG == "late-key":
        with database.transaction() as cursor:
            cursor.execute("UPDATE orders SET idempotency_key = %s WHERE id = %s", (key, order["id"]))
    return order, 201


@app.get("/orders/<int:order_id>")
def get_order(order_id: int) -> ResponseReturnValue:
    with database.transaction() as cursor:
        cursor.execute("""SELECT id, sku, quantity, status,
                                 (SELECT coalesce(sum(amount_cents), 0) FROM payments WHERE order_id = orders.id) AS charged_cents
                          FROM orders WHERE id = %s""", (order_id,))
        return cursor.fetchone() or abort(404)
