name: double-booking-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: double-booking/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24101}:8000']
