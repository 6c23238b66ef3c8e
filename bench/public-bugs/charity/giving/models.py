from django.conf import settings
from django.contrib.auth.models import User
from django.db import models


class Campaign(models.Model):
    owner = models.ForeignKey(User, models.PROTECT)
    slug = models.SlugField(unique=True)
    title = models.TextField()
    raised_cents = models.PositiveBigIntegerField(default=0)
    matching_left_cents = models.PositiveBigIntegerField(default=0)
    pledge_count = models.PositiveIntegerField(default=0)
    version = models.PositiveIntegerField(default=1)
    updated_at = models.DateTimeField(auto_now=True)
    deleted_at = models.DateTimeField(null=True)


class Donation(models.Model):
    campaign = models.ForeignKey(Campaign, models.PROTECT)
    donor = models.ForeignKey(User, models.PROTECT)
    key = models.TextField()
    cents = models.PositiveIntegerField()
    matched_cents = models.PositiveIntegerField()
    status = models.TextField(default="received")

    class Meta:
        unique_together = [("donor", "key")]


class Receipt(models.Model):
    donation = models.OneToOneField(Donation, models.PROTECT)
    sent_at = models.DateTimeField(null=True)


class Pledge(models.Model):
    campaign = models.ForeignKey(Campaign, models.PROTECT)
    donor = models.ForeignKey(User, models.PROTECT)
    monthly_cents = models.PositiveIntegerField()

    class Meta:
        unique_together = [] if settings.LEGACY else [("campaign", "donor")]


class AuditEntry(models.Model):
    user = models.ForeignKey(User, models.PROTECT)
    action = models.TextField()
    object_id = models.BigIntegerField()
    created_at = models.DateTimeField(auto_now_add=True)
