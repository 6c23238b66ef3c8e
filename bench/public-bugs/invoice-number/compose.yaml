name: invoice-number-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: invoice-number/api.js
    environment: { DATABASE_URL: 'mysql://app:trial@db/app' }
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24102:8000']
