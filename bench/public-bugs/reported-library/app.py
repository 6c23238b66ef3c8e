"""A library's circulation desk in Django: settings, schema and the librarian's account."""
import os
from pathlib import Path
from urllib.parse import urlparse

from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.db import connection

database = urlparse(os.environ['DATABASE_URL'])
settings.configure(
    FIXED=os.environ['V'] == 'new',
    SECRET_KEY='trial',
    ALLOWED_HOSTS=['*'],
    USE_TZ=True,
    ROOT_URLCONF='library.views',
    LOGIN_URL='/login/',
    LOGIN_REDIRECT_URL='/',
    DEFAULT_AUTO_FIELD='django.db.models.AutoField',
    INSTALLED_APPS=[f'django.contrib.{name}' for name in ('auth', 'contenttypes', 'sessions', 'messages')] + ['library'],
    MIDDLEWARE=[
        'django.contrib.sessions.middleware.SessionMiddleware',
        'django.middleware.common.CommonMiddleware',
        'django.middleware.csrf.CsrfViewMiddleware',
        'django.contrib.auth.middleware.AuthenticationMiddleware',
        'django.contrib.messages.middleware.MessageMiddleware',
    ],
    DATABASES={'default': {
        'ENGINE': 'django.db.backends.postgresql',
        'HOST': database.hostname,
        'PORT': database.port or 5432,
        'USER': database.username,
        'NAME': database.path[1:],
        'OPTIONS': {'connect_timeout': 5},
    }},
    TEMPLATES=[{
        'BACKEND': 'django.template.backends.django.DjangoTemplates',
        'DIRS': [Path(__file__).parent / 'templates'],
        'OPTIONS': {'context_processors': ['django.contrib.messages.context_processors.messages']},
    }],
    LOGGING={
        'version': 1,
        'disable_existing_loggers': False,
        'handlers': {'console': {'class': 'logging.StreamHandler'}},
        'root': {'handlers': ['console']},
    },
)
application = get_wsgi_application()

call_command('migrate', run_syncdb=True, verbosity=0)
if not get_user_model().objects.exists():
    get_user_model().objects.create_user('ada', password='trial')
connection.close()
