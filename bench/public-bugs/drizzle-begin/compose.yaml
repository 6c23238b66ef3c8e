name: drizzle-begin-${V}
services:
  db:
    extends: { file: ../common.yaml, service: db }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: drizzle-begin/api.js
    depends_on: { db: { condition: service_healthy } }
