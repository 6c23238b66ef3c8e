from django.core.mail import EmailMessage
from django.core.management import call_command
from django.db import Error, transaction
from django.utils import timezone

from .celery import app
from .models import Receipt


@app.task(autoretry_for=(Error, OSError), default_retry_delay=2, max_retries=20)
@transaction.atomic
def send_receipt(receipt_id):
    receipt = Receipt.objects.select_for_update(skip_locked=True).filter(pk=receipt_id, sent_at=None).first()
    if not receipt:
        return
    donation = receipt.donation
    EmailMessage(
        f"Receipt {receipt.pk}",
        f"Thank you for giving {donation.cents / 100:.2f} to {donation.campaign.slug}.",
        "receipts@example.org",
        [donation.donor.email],
        headers={"Message-ID": f"<receipt-{receipt.pk}@example.org>"},
    ).send()
    receipt.sent_at = timezone.now()
    receipt.save(update_fields=["sent_at"])


@app.task
def send_pending_receipts():
    for pk in Receipt.objects.filter(sent_at=None).values_list("pk", flat=True):
        send_receipt.delay(pk)


@app.task
def clear_sessions():
    call_command("clearsessions")
