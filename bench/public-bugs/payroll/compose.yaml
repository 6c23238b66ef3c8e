name: payroll-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: payroll/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8000'], interval: 2s, retries: 60 }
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
