name: fetch-half-body-${V}
services:
  catalog:
    extends: { file: ../common.yaml, service: node }
    command: fetch-half-body/catalog.js
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: fetch-half-body/api.js
    depends_on: [catalog]
