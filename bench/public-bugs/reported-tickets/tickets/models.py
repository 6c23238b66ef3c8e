from django.db import models


class Event(models.Model):
    name = models.CharField(max_length=200)
    capacity = models.PositiveIntegerField()
    sold = models.PositiveIntegerField(default=0)
    questions = models.JSONField(default=list)


class Voucher(models.Model):
    event = models.ForeignKey(Event, models.CASCADE, related_name="vouchers")
    code = models.CharField(max_length=100)
    max_usages = models.PositiveIntegerField()
    redeemed = models.PositiveIntegerField(default=0)

    class Meta:
        unique_together = [("event", "code")]


class Order(models.Model):
    event = models.ForeignKey(Event, models.CASCADE, related_name="orders")
    email = models.EmailField()
    voucher = models.ForeignKey(Voucher, models.PROTECT, null=True)
    status = models.CharField(max_length=20, default="confirmed")

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["event", "email"], condition=~models.Q(status="cancelled"), name="one_ticket_each")
        ]


class Invitation(models.Model):
    event = models.ForeignKey(Event, models.CASCADE, related_name="invitations")
    email = models.EmailField()
    created_at = models.DateTimeField(auto_now_add=True)
    sent_at = models.DateTimeField(null=True)

    class Meta:
        unique_together = [("event", "email")]


class Announcement(models.Model):
    event = models.ForeignKey(Event, models.CASCADE, related_name="announcements")
    subject = models.CharField(max_length=200)
    body = models.TextField()
    created_at = models.DateTimeField(auto_now_add=True)
    sent_at = models.DateTimeField(null=True)


class Recipient(models.Model):
    announcement = models.ForeignKey(Announcement, models.CASCADE, related_name="recipients")
    email = models.EmailField()
    sent_at = models.DateTimeField(null=True)


class LogEntry(models.Model):
    event = models.ForeignKey(Event, models.CASCADE)
    action = models.CharField(max_length=50)
    data = models.JSONField()
    created_at = models.DateTimeField(auto_now_add=True)
