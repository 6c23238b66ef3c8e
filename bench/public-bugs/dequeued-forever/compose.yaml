name: dequeued-forever-${V}
services:
  db: { extends: { file: ../common.yaml, service: mongodb }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: dequeued-forever/api.js
    environment: { DATABASE_URL: 'mongodb://db/app' }
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24108}:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: dequeued-forever/worker.js
    environment: { DATABASE_URL: 'mongodb://db/app' }
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
