name: stale-cache-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: stale-cache/api.js
    environment: { DATABASE_URL: 'mysql://app:trial@db/app' }
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24105}:8000']
