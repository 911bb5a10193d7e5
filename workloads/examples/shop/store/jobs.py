import urllib.request

import redis
from django.conf import settings

from .models import Order

queue = redis.Redis.from_url(settings.QUEUE_URL, socket_timeout=5)


def enqueue(order):
    queue.rpush("charge", order.id)


def charges_of(reference):
    return int(urllib.request.urlopen(f"{settings.PAYMENTS_URL}/charges/{reference}", timeout=3).read())


def charge(number):
    order = Order.objects.get(id=number)
    if order.paid:
        return
    headers = {} if settings.BUG == "double-charge" else {"Idempotency-Key": str(order.reference)}
    request = urllib.request.Request(f"{settings.PAYMENTS_URL}/charges/{order.reference}", b"", headers)
    urllib.request.urlopen(request, timeout=3).close()
    Order.objects.filter(id=number).update(paid=True)
