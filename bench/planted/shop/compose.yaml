name: planted-shop
services:
  api:
    image: ${ORRERY_IMAGE:-node:24-slim}
    extends: { file: ../common.yaml, service: program }
    entrypoint: [/usr/local/bin/node, server.js]
    working_dir: /app
    volumes: ['.:/app:ro', '../../../node_modules:/node_modules:ro']
    ports: ['127.0.0.1::8000']
    depends_on: { db: { condition: service_healthy } }
  db:
    extends: { file: ../common.yaml, service: db }
    volumes: ['./schema.sql:/schema.sql:ro']
