name: reported-shop-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  payments:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-shop/payments.js
    restart: unless-stopped
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-shop/api.js
    restart: unless-stopped
    environment: { PAYMENTS_URL: 'http://payments:8000' }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24161}:8000']
