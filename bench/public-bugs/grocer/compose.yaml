name: grocer-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: gunicorn -b :8000 --threads 8 --chdir /cases/grocer app:app
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8000'], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47350:8000']
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: tasks worker
    environment: { PYTHONPATH: /cases/grocer }
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
  clock:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: tasks clock
    stop_signal: SIGINT
    environment: { PYTHONPATH: /cases/grocer }
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
  payments:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: gunicorn -b :8000 --threads 8 --chdir /cases/grocer payments:app
    restart: unless-stopped
    volumes: [/tmp]
    ports: ['127.0.0.1:47351:8000']
