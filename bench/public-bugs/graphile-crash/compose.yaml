name: graphile-crash-${V}
services:
  db:
    extends: { file: ../common.yaml, service: db }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: graphile-crash/api.js
    depends_on: { db: { condition: service_healthy } }
  worker:
    extends: { file: ../common.yaml, service: node }
    command: graphile-crash/worker.js
    depends_on: { db: { condition: service_healthy } }
