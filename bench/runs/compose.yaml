# 150 correct writes without jobs.
name: many-writes
services:
  db:
    extends: { file: ../public-bugs/common.yaml, service: db }
    volumes: [/tmp]
  api:
    image: ${ORRERY_IMAGE}
    init: true
    entrypoint: [/usr/local/bin/node, /app/api.mjs]
    volumes: ['.:/app:ro', '../../node_modules:/node_modules:ro']
    ports: ['127.0.0.1:24390:8000']
    depends_on: { db: { condition: service_healthy } }
