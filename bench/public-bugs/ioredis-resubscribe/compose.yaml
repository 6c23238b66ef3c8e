name: ioredis-resubscribe-${V}
services:
  redis:
    extends: { file: ../common.yaml, service: redis }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: ioredis-resubscribe/api.js
    depends_on: [redis]
  worker:
    extends: { file: ../common.yaml, service: node }
    command: ioredis-resubscribe/worker.js
    depends_on: [redis]
