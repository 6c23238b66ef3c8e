# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-giving-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  cache:
    extends: { file: ../common.yaml, service: redis }
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 60 }
  payments:
    extends: { file: ../common.yaml, service: node }
    command: reported-giving/payments.js
    restart: unless-stopped
    volumes: [/tmp]
    healthcheck: *listening
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-giving/api.js
    environment: { DATABASE_URL: 'mysql://app:trial@db/app', WEBHOOK_TOKEN: trial }
    restart: unless-stopped
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_healthy }
      payments: { condition: service_healthy }
    healthcheck: *listening
    ports: ['127.0.0.1:47442:8000']
