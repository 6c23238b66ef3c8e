# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: rentals-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: rentals/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47330:8000']
