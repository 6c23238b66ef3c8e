import logging
from contextlib import nullcontext
from datetime import date, timedelta
from uuid import uuid4

from django import forms
from django.conf import settings
from django.contrib import messages
from django.contrib.auth.decorators import login_required
from django.contrib.auth.mixins import LoginRequiredMixin
from django.contrib.auth.views import LoginView
from django.db import DatabaseError, transaction
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import path
from django.utils import timezone
from django.views.generic import DetailView, FormView, ListView

from .models import Book, Hold, Loan, Member, ReadingListEntry

logger = logging.getLogger(__name__)


class BookForm(forms.Form):
    title = forms.CharField(max_length=200)
    subjects = forms.CharField(max_length=200, help_text='Separated by commas.')

    def clean_subjects(self):
        return [name.strip() for name in self.cleaned_data['subjects'].split(',')]


class NewBookForm(BookForm, forms.ModelForm):
    class Meta:
        model = Book
        fields = ['title', 'barcode']


class CardForm(forms.Form):
    card = forms.ModelChoiceField(Member.objects, to_field_name='card', widget=forms.TextInput)


class PaymentForm(forms.Form):
    amount = forms.IntegerField(min_value=1)
    if settings.FIXED:
        token = forms.UUIDField(initial=uuid4, widget=forms.HiddenInput)


class DeskView(LoginRequiredMixin, FormView):
    """Redirects to the object that `save` returns, or renders the form again with the error."""
    template_name = 'form.djhtml'

    def form_valid(self, form):
        try:
            saved = self.save(**self.kwargs, **form.cleaned_data)
        except forms.ValidationError as error:
            form.add_error(None, error)
        except DatabaseError:
            logger.exception('Could not save %s', self.request.path)
            messages.error(self.request, 'Something went wrong. Please try again.')
        else:
            messages.success(self.request, self.success_message)
            return redirect(saved)
        return self.form_invalid(form)


class AddMember(DeskView):
    form_class = forms.modelform_factory(Member, fields=['name', 'card'])
    success_message = 'Member registered.'

    def save(self, name, card):
        return Member.objects.create(name=name, card=card)


# https://github.com/Dolibarr/dolibarr/issues/7721
class RecordPayment(DeskView):
    form_class = PaymentForm
    success_message = 'Payment recorded.'

    @transaction.atomic
    def save(self, pk, amount, token=None):
        member = get_object_or_404(Member.objects.select_for_update(), pk=pk)
        if settings.FIXED and (previous := member.payment_set.filter(token=token).first()):
            if previous.amount != amount:
                raise forms.ValidationError('This form was already submitted with another amount.')
            return member
        member.payment_set.create(amount=amount, token=token)
        member.balance -= amount
        member.save(update_fields=['balance'])
        return member


class AddBook(DeskView):
    form_class = NewBookForm
    success_message = 'Book added.'

    @transaction.atomic
    def save(self, title, barcode, subjects):
        book = Book.objects.create(title=title, barcode=barcode)
        for name in subjects:
            book.subject_set.create(name=name)
        return book


# https://github.com/knoxiboy/DoubtDesk/pull/718
class EditBook(DeskView):
    form_class = BookForm
    success_message = 'Book updated.'

    def get_initial(self):
        self.book = get_object_or_404(Book, **self.kwargs)
        return {'title': self.book.title, 'subjects': ', '.join(self.book.subject_set.values_list('name', flat=True))}

    def save(self, pk, title, subjects):
        with transaction.atomic() if settings.FIXED else nullcontext():
            Book.objects.filter(pk=pk).update(title=title)
            self.book.subject_set.all().delete()
            for name in subjects:
                self.book.subject_set.create(name=name)
        return self.book


# https://github.com/be-nj/openlibry/issues/11
class CheckOut(DeskView):
    form_class = CardForm
    success_message = 'Book checked out.'

    def save(self, pk, card):
        book = get_object_or_404(Book, pk=pk)
        unavailable = forms.ValidationError('This book is already on loan.')
        if book.status != 'available':
            raise unavailable
        books = Book.objects.filter(status='available') if settings.FIXED else Book.objects
        with transaction.atomic():
            if not books.filter(pk=pk).update(status='on loan'):
                raise unavailable
            Loan.objects.create(book=book, member=card, due_on=date.today() + timedelta(weeks=3))
            Hold.objects.filter(book=book, member=card).delete()
        return book


class ReturnLoan(DeskView):
    form_class = forms.Form
    success_message = 'Book returned.'

    @transaction.atomic
    def save(self, pk):
        loan = get_object_or_404(Loan.objects.select_for_update(), pk=pk)
        if loan.returned_at:
            raise forms.ValidationError('This book was already returned.')
        loan.returned_at = timezone.now()
        loan.save(update_fields=['returned_at'])
        Book.objects.filter(pk=loan.book_id).update(status='available')
        return loan.book


# https://github.com/fieldenms/tg/issues/2832
class PlaceHold(DeskView):
    form_class = CardForm
    success_message = 'Hold placed.'

    def save(self, pk, card):
        book = get_object_or_404(Book, pk=pk)
        # Django closes the connection after each request, which restores autocommit.
        transaction.set_autocommit(False)
        Hold.objects.get_or_create(book=book, member=card)
        try:
            transaction.commit()
        except DatabaseError:
            logger.exception('Commit failed')
            if settings.FIXED:
                raise
        return card


# https://github.com/readthedocs/readthedocs.org/issues/7727: the fix is the model's unique constraint.
class Recommend(DeskView):
    form_class = CardForm
    success_message = 'Added to the reading list.'

    def save(self, pk, card):
        ReadingListEntry.objects.get_or_create(book=get_object_or_404(Book, pk=pk), member=card)
        return card


urlpatterns = [
    path('health', lambda request: HttpResponse('ok')),
    path('login/', LoginView.as_view(template_name='form.djhtml')),
    path('', login_required(ListView.as_view(model=Book, ordering='-pk', paginate_by=20, template_name='books.djhtml'))),
    path('members/new/', AddMember.as_view()),
    path('members/<int:pk>/', login_required(DetailView.as_view(model=Member, template_name='member.djhtml'))),
    path('members/<int:pk>/pay/', RecordPayment.as_view()),
    path('books/new/', AddBook.as_view()),
    path('books/<int:pk>/', login_required(DetailView.as_view(model=Book, template_name='book.djhtml'))),
    path('books/<int:pk>/edit/', EditBook.as_view()),
    path('books/<int:pk>/checkout/', CheckOut.as_view()),
    path('books/<int:pk>/hold/', PlaceHold.as_view()),
    path('books/<int:pk>/recommend/', Recommend.as_view()),
    path('loans/<int:pk>/return/', ReturnLoan.as_view()),
]
