name: axios-body-timeout-${V}
services:
  catalog:
    extends: { file: ../common.yaml, service: node }
    command: fetch-half-body/catalog.js
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: axios-body-timeout/api.js
    depends_on: [catalog]
