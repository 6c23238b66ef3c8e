# Celery on RabbitMQ, with its results in Redis. `../README.md` lists the values of `SETTINGS`.
x-debian: &debian
  image: debian-real-apps:test
  pull_policy: never
x-celery: &celery
  <<: *debian
  environment: { SETTINGS: '${SETTINGS:-default}', PYTHONDONTWRITEBYTECODE: '1' }
  user: nobody
  init: true
  working_dir: /bakery
  volumes: ['.:/bakery:ro']
  depends_on: { rabbitmq: { condition: service_healthy }, shelf: { condition: service_started } }

services:
  api: { <<: *celery, command: python3 bakery.py, ports: ['127.0.0.1:${PORT:-}:8000'] }
  worker: { <<: *celery, command: celery -A bakery worker --concurrency 4 --without-mingle --without-gossip }
  rabbitmq:
    extends: { file: ../../real-apps/celery/compose.yaml, service: rabbitmq }
  shelf:
    <<: *debian
    command: redis-server --protected-mode no --appendonly yes --dir /tmp
