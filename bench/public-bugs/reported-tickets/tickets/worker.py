from celery import Celery

app = Celery("tickets", include=["tickets.tasks"])
app.config_from_object("django.conf:settings", namespace="CELERY")
