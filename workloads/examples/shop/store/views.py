from contextlib import nullcontext

from django.conf import settings
from django.db import transaction
from django.db.models import F
from django.forms.models import model_to_dict
from django.http import JsonResponse
from django.shortcuts import get_object_or_404

from . import jobs
from .models import Customer, Order, Product

BUG = settings.BUG


def sign_in(request, name):
    customer, created = Customer.objects.get_or_create(name=name)
    return JsonResponse({"id": customer.id, "joined": customer.joined}, status=201 if created else 200)


def product(request, sku):
    item, _ = Product.objects.get_or_create(sku=sku, defaults={"stock": 1000})
    return JsonResponse(model_to_dict(item))


def buy(request, sku):
    with nullcontext() if BUG == "no-transaction" else transaction.atomic():
        if BUG == "lost-update":
            item = get_object_or_404(Product, sku=sku, stock__gt=0)
            item.stock -= 1
            item.save()
        elif not Product.objects.filter(sku=sku, stock__gt=0).update(stock=F("stock") - 1):
            return JsonResponse({"error": "sold out"}, status=409)
        order = Order.objects.create(product_id=sku)
        if BUG == "early-job":
            jobs.enqueue(order)
        else:
            transaction.on_commit(lambda: jobs.enqueue(order))
    return JsonResponse({"id": order.id, "reference": order.reference, "created": order.created}, status=201)


@transaction.atomic
def give_back(request, number):
    orders = Order.objects if BUG == "double-return" else Order.objects.select_for_update()
    order = get_object_or_404(orders, id=number)
    if order.returned:
        return JsonResponse({"error": "already returned"}, status=409)
    order.returned = True
    order.save(update_fields=["returned"])
    Product.objects.filter(sku=order.product_id).update(stock=F("stock") + 1)
    return JsonResponse({"id": order.id})


def report(request, name):
    orders = [{**order, "charges": jobs.charges_of(order["reference"])} for order in Order.objects.filter(product=name).values()]
    return JsonResponse({"customers": list(Customer.objects.filter(name=name).values()),
                         "products": list(Product.objects.filter(sku=name).values()), "orders": orders})
