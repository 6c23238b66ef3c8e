import os

FIXED = os.environ["V"] == "new"
SECRET_KEY = "trial"
ALLOWED_HOSTS = ["*"]
INSTALLED_APPS = ["tickets"]
ROOT_URLCONF = "tickets.views"
USE_TZ = True
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": "db",
        "USER": "app",
        "NAME": "postgres",
        "OPTIONS": {"connect_timeout": 5},
    }
}
EMAIL_HOST, EMAIL_PORT, EMAIL_TIMEOUT = "mail", 2525, 30
DEFAULT_FROM_EMAIL = "events@example.org"
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"console": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["console"], "level": "WARNING"},
}

CELERY_BROKER_URL = "redis://redis"
CELERY_BROKER_TRANSPORT_OPTIONS = {"max_retries": 1, "socket_timeout": 5, "socket_connect_timeout": 5, "visibility_timeout": 60}
CELERY_BROKER_CONNECTION_MAX_RETRIES = None
CELERY_TASK_ACKS_LATE = True
CELERY_TASK_IGNORE_RESULT = True
CELERY_BEAT_SCHEDULE = {"requeue": {"task": "tickets.tasks.requeue_unsent", "schedule": 5, "options": {"expires": 5}}}
