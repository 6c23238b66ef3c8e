"""Typical defects of writes, on Django REST framework and MySQL. V=new has the fixes; ../README.md lists them."""
import os
import sys

import django
import pymysql
import redis
from django.conf import settings

IS_FIXED = os.environ['V'] == 'new'
pymysql.version_info = (2, 2, 1)
pymysql.install_as_MySQLdb()
DATABASE = {'ENGINE': 'django.db.backends.mysql', 'HOST': 'db', 'NAME': 'app', 'USER': 'app', 'PASSWORD': 'trial'}
settings.configure(
    SECRET_KEY='trial', ALLOWED_HOSTS=['*'], ROOT_URLCONF=__name__,
    DATABASES={'default': {**DATABASE, 'ATOMIC_REQUESTS': True, 'CONN_MAX_AGE': 60, 'OPTIONS': {'ssl_disabled': True}}},
    CACHES={'default': {'BACKEND': 'django.core.cache.backends.redis.RedisCache', 'LOCATION': 'redis://redis/1'}},
    REST_FRAMEWORK={'UNAUTHENTICATED_USER': None, 'DEFAULT_AUTHENTICATION_CLASSES': [],
                    'DEFAULT_RENDERER_CLASSES': ['rest_framework.renderers.JSONRenderer']},
)
django.setup()

from django.core.cache import cache
from django.core.wsgi import get_wsgi_application
from django.db import close_old_connections, connection, models, transaction
from django.http import JsonResponse
from django.urls import path
from rest_framework import routers, serializers, viewsets
from rest_framework.decorators import action
from rest_framework.response import Response

queue = redis.Redis('redis')
later = transaction.on_commit if IS_FIXED else lambda work: work()
locked = lambda model: model.objects.select_for_update() if IS_FIXED else model.objects


class Model(models.Model):
    class Meta:
        abstract, app_label = True, 'desk'


class Agent(Model):
    name = models.CharField(max_length=50)
    is_active = models.BooleanField(default=True)


class Ticket(Model):
    title = models.CharField(max_length=50)
    assignee = models.ForeignKey(Agent, models.PROTECT)


class Shift(Model):
    day = models.CharField(max_length=20)


class Report(Model):
    state = models.CharField(max_length=20, default='new')


class Views(viewsets.ModelViewSet):
    def __init_subclass__(cls, model):
        meta = type('Meta', (), {'model': model, 'fields': '__all__'})
        cls.queryset, cls.serializer_class = model.objects.all(), type('Fields', (serializers.ModelSerializer,), {'Meta': meta})


class Agents(Views, model=Agent):
    def retrieve(self, request, pk):
        return Response(cache.get_or_set(f'agent:{pk}', lambda: {'name': self.get_object().name}, 3600))

    def perform_update(self, serializer):
        Agent.objects.filter(pk=serializer.instance.pk).update(**serializer.validated_data)
        later(lambda: cache.delete(f'agent:{serializer.instance.pk}'))

    @action(detail=True, methods=['post'])
    def retire(self, request, pk):
        locked(Agent).get(pk=pk)
        if Ticket.objects.filter(assignee=pk).exists():
            return Response(status=409)
        Agent.objects.filter(pk=pk).update(is_active=False)
        return Response({})


class Tickets(Views, model=Ticket):
    def perform_create(self, serializer):
        if not locked(Agent).get(pk=serializer.validated_data['assignee'].pk).is_active:
            raise serializers.ValidationError('the agent has retired')
        serializer.save()


class Shifts(Views, model=Shift):
    def perform_create(self, serializer):
        list(locked(Agent).all())
        if Shift.objects.filter(day=serializer.save().day).count() > 1:
            raise serializers.ValidationError('the day is taken')


class Reports(Views, model=Report):
    def perform_create(self, serializer):
        report = serializer.save()
        later(lambda: queue.rpush('reports', report.pk))


router = routers.SimpleRouter(trailing_slash=False)
for views in Views.__subclasses__():
    router.register(views.__name__.lower(), views)
urlpatterns = [*router.urls, path('health', lambda _: JsonResponse({}))]

while sys.argv[-1] == 'worker':
    report_id = int(queue.blpop('reports')[1])
    close_old_connections()
    if Report.objects.filter(pk=report_id).exists():
        Report.objects.filter(pk=report_id).update(state='ready')

with connection.schema_editor() as editor:
    for model in Model.__subclasses__():
        if model._meta.db_table not in connection.introspection.table_names():
            editor.create_model(model)
application = get_wsgi_application()
