# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: payroll-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: payroll/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47340:8000']
  relay:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: payroll/relay.js
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
  bank:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: payroll/bank.js
    restart: unless-stopped
    volumes: [/tmp]
    ports: ['127.0.0.1:47341:8000']
