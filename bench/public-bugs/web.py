"""Django without a project skeleton: PostgreSQL, a transaction for each request, and errors on the console."""
import os
from urllib.parse import urlparse

import django
from django.conf import settings
from django.core.handlers.wsgi import WSGIHandler
from django.db import connection

IS_FIXED = os.environ['V'] == 'new'
url = urlparse(os.environ['DATABASE_URL'])
settings.configure(
    ROOT_URLCONF='app', ALLOWED_HOSTS=['*'], SECRET_KEY='trial', DEFAULT_AUTO_FIELD='django.db.models.AutoField',
    DATABASES={'default': {'ENGINE': 'django.db.backends.postgresql', 'HOST': url.hostname, 'NAME': url.path[1:], 'USER': url.username,
                           'ATOMIC_REQUESTS': True}},
    REST_FRAMEWORK={'UNAUTHENTICATED_USER': None, 'DEFAULT_AUTHENTICATION_CLASSES': [],
                    'DEFAULT_RENDERER_CLASSES': ['rest_framework.renderers.JSONRenderer']},
    LOGGING={'version': 1, 'disable_existing_loggers': False, 'handlers': {'console': {'class': 'logging.StreamHandler'}},
             'root': {'handlers': ['console'], 'level': 'INFO'}})
django.setup()
application = WSGIHandler()


def migrate(*models):
    with connection.schema_editor() as editor:
        editor.execute('select pg_advisory_xact_lock(1)')
        for model in models:
            if model._meta.db_table not in connection.introspection.table_names():
                editor.create_model(model)
    connection.close()
