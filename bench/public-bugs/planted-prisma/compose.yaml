name: planted-prisma-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  worker: &node
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: planted-prisma/api.js worker
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
  api:
    <<: *node
    command: planted-prisma/api.js
    ports: ['127.0.0.1:24143:8000']
