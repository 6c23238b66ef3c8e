import logging
from datetime import timedelta

from django.conf import settings
from django.core.mail import EmailMessage
from django.db import InterfaceError, OperationalError, transaction
from django.utils.timezone import now

from .models import Announcement, Invitation
from .worker import app

# SMTPException is an OSError.
RETRY = dict(autoretry_for=(OSError, OperationalError, InterfaceError), retry_backoff=2, retry_backoff_max=15, max_retries=20)


def send(key, to, subject, body):
    # SMTP is at-least-once; a stable Message-ID lets the mailbox drop a repeat.
    EmailMessage(subject, body, to=[to], headers={"Message-ID": f"<{key}@example.org>"}).send()


def enqueue_on_commit(task, pk):
    def enqueue():
        try:
            task.delay(pk)
        except Exception:
            logging.exception("enqueue failed; requeue_unsent will retry")

    transaction.on_commit(enqueue)


@app.task(**RETRY)
@transaction.atomic
def send_invitation(pk):
    invitation = Invitation.objects.select_for_update().get(pk=pk)
    if invitation.sent_at:
        return
    send(f"invitation-{pk}", invitation.email, f"Speak at {invitation.event.name}", "We would like you to give a talk.")
    invitation.sent_at = now()
    invitation.save(update_fields=["sent_at"])


@app.task(**RETRY)
def send_announcement(pk):
    if not settings.FIXED:
        with transaction.atomic():
            announcement = Announcement.objects.select_for_update().get(pk=pk)
            if announcement.sent_at:
                return
            for recipient in announcement.recipients.order_by("id"):
                send(f"announcement-{pk}-{recipient.pk}", recipient.email, announcement.subject, announcement.body)
            announcement.recipients.update(sent_at=now())
            Announcement.objects.filter(pk=pk).update(sent_at=now())
        return

    announcement = Announcement.objects.get(pk=pk)
    unsent = announcement.recipients.filter(sent_at=None)
    failure = None
    for recipient_id in list(unsent.order_by("id").values_list("id", flat=True)):
        try:
            with transaction.atomic():
                recipient = unsent.select_for_update(skip_locked=True).filter(pk=recipient_id).first()
                if recipient:
                    send(f"announcement-{pk}-{recipient.pk}", recipient.email, announcement.subject, announcement.body)
                    unsent.filter(pk=recipient_id).update(sent_at=now())
        except OSError as error:
            failure = error
    if failure:
        raise failure
    if not unsent.exists():
        Announcement.objects.filter(pk=pk, sent_at=None).update(sent_at=now())


@app.task
def requeue_unsent():
    overdue = dict(sent_at=None, created_at__lt=now() - timedelta(seconds=10))
    for announcement in Announcement.objects.filter(**overdue)[:100]:
        send_announcement.delay(announcement.pk)
    if settings.FIXED:
        for invitation in Invitation.objects.filter(**overdue)[:100]:
            send_invitation.delay(invitation.pk)
