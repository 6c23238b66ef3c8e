import logging

from django.conf import settings
from django.db import transaction
from django.db.models import F
from django.db.models.signals import post_save
from django.dispatch import receiver

from .models import Campaign, Pledge, Receipt
from .tasks import send_receipt


@receiver(post_save, sender=Pledge)
def count_pledge(instance, created, **_):
    if created:
        Campaign.objects.filter(pk=instance.campaign_id).update(pledge_count=F("pledge_count") + 1)


@receiver(post_save, sender=Receipt)
def queue_receipt(instance, created, **_):
    def enqueue():
        try:
            send_receipt.delay(instance.pk)
        except Exception:
            logging.exception("Could not enqueue receipt %s", instance.pk)

    if created and settings.LEGACY:
        send_receipt.delay(instance.pk)
    elif created:
        transaction.on_commit(enqueue)
