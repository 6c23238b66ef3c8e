name: written-caches-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: written-caches/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24129}:8000']
