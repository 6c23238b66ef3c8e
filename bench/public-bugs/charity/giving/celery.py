from celery import Celery

app = Celery("giving", include=["giving.tasks"])
app.config_from_object("django.conf:settings", namespace="CELERY")
