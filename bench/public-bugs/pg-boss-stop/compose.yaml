name: pg-boss-stop-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: pg-boss-stop/api.js
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24205}:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: pg-boss-stop/worker.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
