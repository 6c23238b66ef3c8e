name: reported-stock-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-stock/worker.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-stock/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24166:8000']
