name: bullmq-outage-${V}
services:
  redis:
    extends: { file: ../common.yaml, service: redis }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: bullmq-outage/api.js
    depends_on: [redis]
  worker:
    extends: { file: ../common.yaml, service: node }
    command: bullmq-outage/worker.js
    depends_on: [redis]
