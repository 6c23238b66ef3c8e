name: planted-knex-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  carts: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  mail: { extends: { file: ../common.yaml, service: node }, command: planted-knex/mail.js }
  files: { extends: { file: ../common.yaml, service: node }, command: planted-knex/files.js }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: planted-knex/api.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24122}:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: planted-knex/worker.js
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
