name: enqueue-fails-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: enqueue-fails/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    ports: ['127.0.0.1:24107:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: enqueue-fails/worker.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
