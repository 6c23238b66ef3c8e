name: signups-${V}
x-python: &python
  extends: { file: ../common.yaml, service: server }
  working_dir: /cases/signups
  environment: { V: '${V:?old or new}' }
  restart: always
  depends_on: { rabbitmq: { condition: service_healthy }, mysql: { condition: service_healthy } }
services:
  rabbitmq: { extends: { file: ../common.yaml, service: rabbitmq }, volumes: [/tmp] }
  mysql:
    extends: { file: ../common.yaml, service: mysql }
    environment: { SCHEMA: signups/init.sql }
    volumes: [/tmp]
  api:
    <<: *python
    image: ${ORRERY_IMAGE}
    entrypoint: python3 app.py
    ports: ['127.0.0.1:${PORT:-24204}:8000']
  worker:
    <<: *python
    entrypoint: python3 -m celery -A app.celery worker -P threads -c 8 --without-gossip --without-mingle --without-heartbeat
