# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-vault-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
x-ready: &ready { test: [CMD, test, -f, /tmp/ready], interval: 2s, retries: 60 }
x-python: &python
  extends: { file: ../common.yaml, service: python }
  environment: { PYTHONPATH: /cases/reported-vault, JWT_SECRET: trial, DATABASE_URL: 'postgresql://app@db/postgres' }
  restart: unless-stopped
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  queue: &redis
    extends: { file: ../common.yaml, service: redis }
    command: [--appendonly, 'yes']
    volumes: [/tmp]
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 60 }
  cache: *redis
  ocr:
    extends: { file: ../common.yaml, service: node }
    command: reported-vault/ocr.mjs
    restart: unless-stopped
    healthcheck: *listening
  api:
    <<: *python
    image: ${ORRERY_IMAGE}
    command: uvicorn api:app --host 0.0.0.0 --port 8000
    depends_on:
      db: { condition: service_healthy }
      queue: { condition: service_healthy }
      cache: { condition: service_healthy }
    healthcheck: *listening
    ports: ['127.0.0.1:27463:8000']
  worker:
    <<: *python
    command: background work
    depends_on: { api: { condition: service_healthy }, ocr: { condition: service_healthy } }
    healthcheck: *ready
  scheduler:
    <<: *python
    command: background schedule
    depends_on: { api: { condition: service_healthy } }
    healthcheck: *ready
