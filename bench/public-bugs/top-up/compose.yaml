name: top-up-${V}
services:
  db:
    extends: { file: ../common.yaml, service: db }
    environment: { SCHEMA: top-up/init.sql }
    volumes: [/tmp]
  payments:
    extends: { file: ../common.yaml, service: node }
    command: top-up/provider.js
    restart: unless-stopped
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: top-up/app.js
    restart: unless-stopped
    environment: { STRIPE_HOST: payments }
    depends_on: { db: { condition: service_healthy }, payments: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24202}:8000']
