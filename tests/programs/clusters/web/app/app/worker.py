"""Charges for the orders in the queue. An order may be queued more than once, and is charged exactly once."""

import logging
import time

from backends import BUG, OUTAGES, UNPAID, database, queue

OVERDUE_SECONDS = 10
log = logging.getLogger("worker")


def charge(order_id: int) -> None:
    with database.transaction() as cursor:
        cursor.execute("UPDATE orders SET status = 'paid' WHERE id = %s AND status = 'pending' RETURNING sku, quantity", (order_id,))
        order = cursor.fetchone()
        if order is None:
            return
        cursor.execute("INSERT INTO payments (order_id, amount_cents) SELECT %s, price_cents * %s FROM products WHERE sku = %s",
                       (order_id, order["quantity"], order["sku"]))
    log.info("order %d is paid", order_id)


def requeue_overdue() -> None:
    """Recovers the orders that the API could not queue, or that Redis or a worker lost in a crash."""
    with database.transaction() as cursor:
        cursor.execute("UPDATE orders SET queued_at = now() WHERE status = 'pending' AND queued_at < now() - %s * interval '1 s' RETURNING id",
                       (OVERDUE_SECONDS,))
        overdue = [order["id"] for order in cursor]
    if overdue:
        log.warning("queueing overdue orders again: %s", overdue)
        queue.rpush(UNPAID, *overdue)


def main() -> None:
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    next_sweep = time.monotonic()
    while True:
        try:
            if time.monotonic() >= next_sweep and BUG != "no-requeue":
                requeue_overdue()
                next_sweep = time.monotonic() + OVERDUE_SECONDS
            if job := queue.blpop(UNPAID, timeout=2):
                charge(int(job[1]))
        except OUTAGES as error:
            log.error("backend unavailable: %s", error)
            time.sleep(1)


if __name__ == "__main__":
    main()
