import json
from contextlib import nullcontext

from django.conf import settings
from django.contrib.auth import login
from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User
from django.db import IntegrityError, transaction
from django.db.models import F
from django.forms.models import model_to_dict
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.urls import path
from django.utils import timezone

from .models import AuditEntry, Campaign, Donation, Pledge, Receipt


def error(status, message):
    return JsonResponse({"error": message}, status=status)


def show(instance, status=200):
    return JsonResponse(model_to_dict(instance), status=status)


def audit(request, action, instance):
    AuditEntry.objects.create(user=request.user, action=action, object_id=instance.pk)


def amount(value, minimum=1):
    if type(value) is not int or not minimum <= value <= 10**8:
        raise ValueError("invalid amount")
    return value


def route(public=False, **handlers):
    def view(request, **params):
        if request.method not in handlers:
            return error(405, "method not allowed")
        if not public and not request.user.is_authenticated:
            return error(401, "sign in first")
        try:
            return handlers[request.method](request, json.loads(request.body or "{}"), **params)
        except (KeyError, ValueError) as e:
            return error(400, f"invalid request: {e}")
        except IntegrityError:
            return error(409, "already exists")

    return view


def sign_in(request, data):
    defaults = {"email": data["email"], "password": make_password(data["password"])}
    user, created = User.objects.get_or_create(username=data["email"], defaults=defaults)
    if not created and not user.check_password(data["password"]):
        return error(401, "wrong password")
    login(request, user)
    return JsonResponse({"id": user.pk, "email": user.email})


@transaction.atomic
def create_campaign(request, data):
    matching = amount(data.get("matching_cents", 0), 0)
    campaign = Campaign.objects.create(
        owner=request.user, slug=data["slug"], title=data["title"], matching_left_cents=matching
    )
    audit(request, "campaign.created", campaign)
    return show(campaign, 201)


def get_campaign(request, data, pk):
    campaign = get_object_or_404(Campaign, pk=pk, deleted_at=None)
    donations = list(campaign.donation_set.order_by("pk").values("id", "cents", "matched_cents", "status"))
    return JsonResponse({**model_to_dict(campaign), "donations": donations})


@transaction.atomic
def edit_campaign(request, data, pk):
    campaign = get_object_or_404(Campaign, pk=pk, owner=request.user, deleted_at=None)
    now = timezone.now()
    changes = {"deleted_at": now} if data.get("archived") else {"title": data["title"]}
    current = Campaign.objects.filter(pk=pk, version=data["version"], deleted_at=None)
    if not current.update(**changes, version=F("version") + 1, updated_at=now):
        return error(409, "stale version")
    audit(request, "campaign.edited", campaign)
    campaign.refresh_from_db()
    return show(campaign)


@transaction.atomic
def donate(request, data, pk):
    cents, key = amount(data["cents"]), request.headers["Idempotency-Key"]
    campaigns = Campaign.objects if settings.LEGACY else Campaign.objects.select_for_update(no_key=True)
    campaign = get_object_or_404(campaigns, pk=pk, deleted_at=None)
    matched = min(cents, campaign.matching_left_cents)
    donation, created = Donation.objects.get_or_create(
        donor=request.user, key=key, defaults={"campaign": campaign, "cents": cents, "matched_cents": matched}
    )
    if created:
        campaign.raised_cents += cents + matched
        campaign.matching_left_cents -= matched
        campaign.save(update_fields=["raised_cents", "matching_left_cents", "updated_at"])
    return show(donation, 201 if created else 200)


def refund(request, data, pk):
    donation = get_object_or_404(Donation, pk=pk, donor=request.user)
    with nullcontext() if settings.LEGACY else transaction.atomic():
        if Donation.objects.filter(pk=pk, status="received").update(status="refunded"):
            Campaign.objects.filter(pk=donation.campaign_id).update(
                raised_cents=F("raised_cents") - donation.cents - donation.matched_cents,
                matching_left_cents=F("matching_left_cents") + donation.matched_cents,
                updated_at=timezone.now(),
            )
            audit(request, "donation.refunded", donation)
    donation.refresh_from_db()
    return show(donation) if donation.status == "refunded" else error(409, "a receipt was issued")


@transaction.atomic
def issue_receipt(request, data, pk):
    donation = get_object_or_404(Donation.objects.select_for_update(), pk=pk, donor=request.user)
    if donation.status == "refunded":
        return error(409, "the donation was refunded")
    receipt, created = Receipt.objects.get_or_create(donation=donation)
    if created:
        donation.status = "receipted"
        donation.save(update_fields=["status"])
        audit(request, "receipt.issued", receipt)
    return show(receipt, 202)


def set_pledge(request, data, pk):
    campaign = get_object_or_404(Campaign, pk=pk, deleted_at=None)
    pledge, _ = Pledge.objects.update_or_create(
        campaign=campaign, donor=request.user, defaults={"monthly_cents": amount(data["monthly_cents"])}
    )
    return show(pledge)


urlpatterns = [
    path("session", route(public=True, POST=sign_in)),
    path("campaigns", route(POST=create_campaign)),
    path("campaigns/<int:pk>", route(GET=get_campaign, PATCH=edit_campaign)),
    path("campaigns/<int:pk>/donations", route(POST=donate)),
    path("campaigns/<int:pk>/pledge", route(PUT=set_pledge)),
    path("donations/<int:pk>/refund", route(POST=refund)),
    path("donations/<int:pk>/receipt", route(POST=issue_receipt)),
]
