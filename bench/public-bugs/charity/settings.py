import os

LEGACY = os.environ["V"] == "old"
SECRET_KEY = "development"
ALLOWED_HOSTS = ["*"]
USE_TZ = True
TIME_ZONE = "UTC"
ROOT_URLCONF = "giving.views"
INSTALLED_APPS = ["django.contrib.contenttypes", "django.contrib.auth", "django.contrib.sessions", "giving"]
MIGRATION_MODULES = dict.fromkeys(["contenttypes", "auth", "sessions"])
MIDDLEWARE = [
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
]
SESSION_COOKIE_SAMESITE = "Strict"
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "HOST": "db", "USER": "app", "NAME": "postgres"}}
LOGGING = {"version": 1, "handlers": {"console": {"class": "logging.StreamHandler"}}, "root": {"handlers": ["console"]}}
EMAIL_HOST, EMAIL_PORT, EMAIL_TIMEOUT = "mail", 2525, 5

CELERY_BROKER_URL = "redis://redis"
CELERY_BROKER_TRANSPORT_OPTIONS = {"max_retries": 1, "socket_timeout": 5, "socket_connect_timeout": 2}
CELERY_TASK_ACKS_LATE = True
CELERY_BEAT_SCHEDULE = {"sessions": {"task": "giving.tasks.clear_sessions", "schedule": 3600}}
if not LEGACY:
    CELERY_BEAT_SCHEDULE["receipts"] = {"task": "giving.tasks.send_pending_receipts", "schedule": 5}
