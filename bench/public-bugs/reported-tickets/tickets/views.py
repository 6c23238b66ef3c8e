import json

from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import IntegrityError, transaction
from django.db.models import F
from django.forms.models import model_to_dict
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.urls import path

from . import tasks
from .models import Event, LogEntry, Order, Recipient


class Conflict(Exception):
    pass


def route(url, method, view):
    def handle(request, **params):
        if request.method != method:
            return JsonResponse({"error": "method not allowed"}, status=405)
        try:
            if method == "GET":
                return JsonResponse(view(**params))
            with transaction.atomic():
                return JsonResponse(view(json.loads(request.body or "{}"), **params))
        except Conflict as error:
            return JsonResponse({"error": str(error)}, status=409)
        except IntegrityError:
            return JsonResponse({"error": "conflicts with an existing record"}, status=409)
        except (KeyError, ValueError, ValidationError) as error:
            return JsonResponse({"error": f"invalid input: {error}"}, status=400)

    return path(url, handle)


def log(event, action, **data):
    LogEntry.objects.create(event=event, action=action, data=data)


def create_event(body):
    return model_to_dict(Event.objects.create(name=body["name"], capacity=body["capacity"]))


def show_event(pk):
    event = get_object_or_404(Event, pk=pk)
    related = ("vouchers", "orders", "invitations", "announcements")
    return {**model_to_dict(event), **{name: list(getattr(event, name).order_by("id").values()) for name in related}}


def add_question(body, pk):
    events = Event.objects.select_for_update(no_key=True) if settings.FIXED else Event.objects
    event = get_object_or_404(events, pk=pk)
    if any(question["label"] == body["label"] for question in event.questions):
        raise Conflict("question exists")
    question = {"label": body["label"], "required": bool(body.get("required"))}
    event.questions.append(question)
    event.save(update_fields=["questions"])
    log(event, "question.added", **question)
    return question


def create_voucher(body, pk):
    event = get_object_or_404(Event, pk=pk)
    return model_to_dict(event.vouchers.create(code=body["code"], max_usages=body["max_usages"]))


def place_order(body, pk):
    event = get_object_or_404(Event, pk=pk)
    voucher = None
    if body.get("voucher"):
        vouchers = event.vouchers.select_for_update(no_key=True) if settings.FIXED else event.vouchers
        voucher = get_object_or_404(vouchers, code=body["voucher"])
        if voucher.redeemed >= voucher.max_usages:
            raise Conflict("voucher used up")
        event.vouchers.filter(pk=voucher.pk).update(redeemed=F("redeemed") + 1)
    if not Event.objects.filter(pk=pk, sold__lt=F("capacity")).update(sold=F("sold") + 1):
        raise Conflict("sold out")
    order = event.orders.create(email=body["email"], voucher=voucher)
    log(event, "order.placed", order=order.pk)
    return model_to_dict(order)


def confirmed_order(pk):
    order = get_object_or_404(Order.objects.select_for_update(), pk=pk)
    if order.status != "confirmed":
        raise Conflict(f"order is {order.status}")
    return order


def check_in(body, pk):
    order = confirmed_order(pk)
    order.status = "checked_in"
    order.save(update_fields=["status"])
    return model_to_dict(order)


def cancel_order(body, pk):
    order = confirmed_order(pk)
    # Same lock order as place_order: voucher, then event.
    order.event.vouchers.filter(pk=order.voucher_id).update(redeemed=F("redeemed") - 1)
    Event.objects.filter(pk=order.event_id).update(sold=F("sold") - 1)
    order.status = "cancelled"
    order.save(update_fields=["status"])
    log(order.event, "order.cancelled", order=order.pk)
    return model_to_dict(order)


def invite_speaker(body, pk):
    event = get_object_or_404(Event, pk=pk)
    invitation = event.invitations.create(email=body["email"])
    if settings.FIXED:
        tasks.enqueue_on_commit(tasks.send_invitation, invitation.pk)
    else:
        tasks.send_invitation.delay(invitation.pk)
    log(event, "speaker.invited", email=invitation.email)
    return model_to_dict(invitation)


def announce(body, pk):
    event = get_object_or_404(Event, pk=pk)
    announcement = event.announcements.create(subject=body["subject"], body=body["body"])
    orders = event.orders.exclude(status="cancelled").order_by("id")
    Recipient.objects.bulk_create(Recipient(announcement=announcement, email=order.email) for order in orders)
    tasks.enqueue_on_commit(tasks.send_announcement, announcement.pk)
    return model_to_dict(announcement)


urlpatterns = [
    route("events", "POST", create_event),
    route("events/<int:pk>", "GET", show_event),
    route("events/<int:pk>/questions", "POST", add_question),
    route("events/<int:pk>/vouchers", "POST", create_voucher),
    route("events/<int:pk>/orders", "POST", place_order),
    route("events/<int:pk>/invitations", "POST", invite_speaker),
    route("events/<int:pk>/announcements", "POST", announce),
    route("orders/<int:pk>/check-in", "POST", check_in),
    route("orders/<int:pk>/cancel", "POST", cancel_order),
]
