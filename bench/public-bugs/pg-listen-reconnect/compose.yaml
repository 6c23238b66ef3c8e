name: pg-listen-reconnect-${V}
services:
  db:
    extends: { file: ../common.yaml, service: db }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: postgres-listen/api.js
    depends_on: { db: { condition: service_healthy } }
  worker:
    extends: { file: ../common.yaml, service: node }
    command: pg-listen-reconnect/worker.js
    depends_on: { db: { condition: service_healthy } }
