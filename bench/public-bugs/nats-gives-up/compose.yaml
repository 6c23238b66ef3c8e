name: nats-gives-up-${V}
services:
  nats:
    extends: { file: ../common.yaml, service: nats }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: nats-gives-up/api.js
    depends_on: [nats]
  worker:
    extends: { file: ../common.yaml, service: node }
    command: nats-gives-up/worker.js
    depends_on: [nats]
