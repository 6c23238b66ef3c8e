name: reported-tickets-${V}
x-env: &env { PYTHONPATH: /cases/reported-tickets, DJANGO_SETTINGS_MODULE: tickets.settings }
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis:
    extends: { file: ../common.yaml, service: redis }
    command: [--appendonly, 'yes']
    volumes: [/tmp]
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 60 }
  mail:
    extends: { file: ../common.yaml, service: python }
    command: mailsink
    environment: *env
    restart: unless-stopped
    volumes: [/tmp]
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/2525'], interval: 2s, retries: 60 }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    entrypoint: [sh, -c]
    command:
      - python3 -m django migrate --run-syncdb && exec python3 -m gunicorn -b :8000 --threads 8 'django.core.wsgi:get_wsgi_application()'
    environment: *env
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_healthy } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8000'], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47441:8000']
  worker:
    extends: { file: ../common.yaml, service: python }
    command: celery -A tickets.worker worker --beat -c 2 -l info --without-mingle --without-gossip
    environment: *env
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy }, mail: { condition: service_healthy } }
    healthcheck: { test: [CMD, bash, -c, 'compgen -G "/tmp/celerybeat-schedule*"'], interval: 2s, retries: 60 }
