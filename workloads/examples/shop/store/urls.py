from django.urls import path

from . import views

urlpatterns = [
    path("customers/<name>", views.sign_in),
    path("products/<sku>", views.product),
    path("products/<sku>/buy", views.buy),
    path("orders/<int:number>/return", views.give_back),
    path("report/<name>", views.report),
]
