"""Old: the task is queued inside the request's transaction, and may not find its row. New: it is queued on commit."""
import json

from web import IS_FIXED, application, migrate
from celery import Celery
from django.db import close_old_connections, models, transaction
from django.http import JsonResponse
from django.urls import path

celery = Celery('app', broker='redis://redis')


class Assessment(models.Model):
    learner, score = models.TextField(), models.IntegerField()

    class Meta:
        app_label = 'learn'


class Notification(models.Model):
    assessment, text = models.OneToOneField(Assessment, models.CASCADE), models.TextField()

    class Meta:
        app_label = 'learn'


@celery.task
def notify(assessment_id):
    # Celery does this itself in a project with a settings module.
    close_old_connections()
    assessment = Assessment.objects.get(pk=assessment_id)
    Notification.objects.get_or_create(assessment=assessment, defaults={'text': f'You scored {assessment.score}'})


def submit(request):
    assessment = Assessment.objects.create(**json.loads(request.body))
    if IS_FIXED:
        transaction.on_commit(lambda: notify.delay(assessment.pk))
    else:
        notify.delay(assessment.pk)
    return JsonResponse({'id': assessment.pk}, status=201)


def notifications(request, pk):
    return JsonResponse({'texts': [each.text for each in Notification.objects.filter(assessment=pk)]})


migrate(Assessment, Notification)
urlpatterns = [
    path('health', lambda request: JsonResponse({})),
    path('assessments', submit),
    path('assessments/<int:pk>/notifications', notifications),
]
