# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-captions-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  speech:
    extends: { file: ../common.yaml, service: node }
    command: reported-captions/speech.js
    restart: unless-stopped
    healthcheck: *listening
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-captions/api.js
    environment: { WEBHOOK_TOKEN: trial }
    restart: unless-stopped
    depends_on:
      db: { condition: service_healthy }
      speech: { condition: service_healthy }
    healthcheck: *listening
    ports: ['127.0.0.1:47520:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: reported-captions/worker.js
    restart: unless-stopped
    depends_on:
      api: { condition: service_healthy }
      speech: { condition: service_healthy }
