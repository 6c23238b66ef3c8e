# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: helpdesk-${V}
services:
  db: { extends: { file: ../common.yaml, service: mongodb }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: helpdesk/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47320:8000']
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: helpdesk/worker.js
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
  mail:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: helpdesk/mail.js
    restart: unless-stopped
    volumes: [/tmp]
    ports: ['127.0.0.1:47321:8000']
