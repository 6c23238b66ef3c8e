from django.conf import settings
from django.db import models

MEMBERSHIP_FEE = 30


class Member(models.Model):
    name = models.CharField(max_length=100)
    card = models.CharField(max_length=30, unique=True)
    balance = models.IntegerField(default=MEMBERSHIP_FEE)

    def get_absolute_url(self):
        return f'/members/{self.pk}/'


class Payment(models.Model):
    member = models.ForeignKey(Member, models.CASCADE)
    amount = models.PositiveIntegerField()
    token = models.UUIDField(null=True, unique=True)
    created_at = models.DateTimeField(auto_now_add=True)


class Book(models.Model):
    title = models.CharField(max_length=200)
    barcode = models.CharField(max_length=30, unique=True)
    status = models.CharField(max_length=20, default='available')

    def get_absolute_url(self):
        return f'/books/{self.pk}/'


class Subject(models.Model):
    book = models.ForeignKey(Book, models.CASCADE)
    name = models.CharField(max_length=200)


class Loan(models.Model):
    book = models.ForeignKey(Book, models.CASCADE)
    member = models.ForeignKey(Member, models.CASCADE)
    due_on = models.DateField()
    returned_at = models.DateTimeField(null=True)


class Hold(models.Model):
    book = models.ForeignKey(Book, models.CASCADE)
    member = models.ForeignKey(Member, models.CASCADE)
    created_at = models.DateTimeField(auto_now_add=True)

    class Meta:
        unique_together = [('book', 'member')]


class ReadingListEntry(models.Model):
    book = models.ForeignKey(Book, models.CASCADE)
    member = models.ForeignKey(Member, models.CASCADE)

    class Meta:
        unique_together = [('book', 'member')] if settings.FIXED else []
