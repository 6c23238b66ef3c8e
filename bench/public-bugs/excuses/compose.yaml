name: excuses-${V}
services:
  db:
    extends: { file: ../common.yaml, service: db }
    environment: { SCHEMA: excuses/init.sql }
    volumes: [/tmp]
  payments:
    extends: { file: ../common.yaml, service: node }
    command: excuses/payments.js
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: excuses/api.js
    depends_on: { db: { condition: service_healthy }, payments: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24201}:8000']
