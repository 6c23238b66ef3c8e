name: mongodb-transactions-${V}
services:
  db: { extends: { file: ../common.yaml, service: mongodb }, command: [--replSet, app], volumes: [/tmp] }
  worker: &node
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: mongodb-transactions/api.js worker
    environment: { DATABASE_URL: 'mongodb://db/app?directConnection=true' }
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
  api:
    <<: *node
    command: mongodb-transactions/api.js
    ports: ['127.0.0.1:${PORT:-24142}:8000']
