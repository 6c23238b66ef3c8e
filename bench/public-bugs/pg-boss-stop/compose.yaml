name: pg-boss-stop-${V}
services:
  db:
    extends: { file: ../common.yaml, service: db }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: pg-boss-stop/api.js
    depends_on: { db: { condition: service_healthy } }
  worker:
    extends: { file: ../common.yaml, service: node }
    command: pg-boss-stop/worker.js
    depends_on: { db: { condition: service_healthy } }
