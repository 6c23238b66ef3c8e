name: retried-jobs-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  worker: &node
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: retried-jobs/app.js worker
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
  api:
    <<: *node
    command: retried-jobs/app.js
    ports: ['127.0.0.1:${PORT:-24173}:8000']
