name: graphite-reconnect-${V}
services:
  carbon:
    extends: { file: ../common.yaml, service: node }
    command: graphite-reconnect/carbon.js
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: graphite-reconnect/api.js
    depends_on: [carbon]
