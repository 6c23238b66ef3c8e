name: failed-reads-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  catalog: { extends: { file: ../common.yaml, service: node }, command: failed-reads/catalog.js }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: failed-reads/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, catalog: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24151}:8000']
