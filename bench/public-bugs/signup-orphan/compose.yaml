name: signup-orphan-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: signup-orphan/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24104}:8000']
