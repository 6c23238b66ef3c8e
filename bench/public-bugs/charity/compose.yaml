name: charity-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  web:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    restart: unless-stopped
    entrypoint: [sh, -c, 'python3 -m django migrate --run-syncdb && exec python3 -m gunicorn -b :8000 --threads 8 wsgi']
    command: []
    environment: { PYTHONPATH: /cases/charity, DJANGO_SETTINGS_MODULE: settings }
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8000'], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47380:8000']
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    restart: unless-stopped
    command: celery -A giving.celery worker -c 2 --without-gossip --without-mingle --without-heartbeat
    environment: { PYTHONPATH: /cases/charity, DJANGO_SETTINGS_MODULE: settings }
    depends_on: { web: { condition: service_healthy } }
  beat:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    restart: unless-stopped
    command: celery -A giving.celery beat
    environment: { PYTHONPATH: /cases/charity, DJANGO_SETTINGS_MODULE: settings }
    depends_on: { web: { condition: service_healthy } }
  mail:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    restart: unless-stopped
    command: mailsink
    stop_signal: SIGINT
    environment: { PYTHONPATH: /cases/charity }
    volumes: [/tmp]
    ports: ['127.0.0.1:47381:8000']
