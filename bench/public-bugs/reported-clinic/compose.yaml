# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-clinic-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  cache:
    extends: { file: ../common.yaml, service: redis }
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 60 }
  sms:
    extends: { file: ../common.yaml, service: node }
    command: reported-clinic/sms.js
    restart: unless-stopped
    volumes: [/tmp]
    healthcheck: *listening
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-clinic/api.js
    restart: unless-stopped
    depends_on:
      db: { condition: service_healthy }
      cache: { condition: service_healthy }
    healthcheck: *listening
    ports: ['127.0.0.1:47510:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: reported-clinic/worker.js
    restart: unless-stopped
    depends_on:
      api: { condition: service_healthy }
      sms: { condition: service_healthy }
