name: amqp-consumer-${V}
services:
  rabbitmq:
    extends: { file: ../common.yaml, service: rabbitmq }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: api }
    command: amqp-consumer/api.js
    depends_on: { rabbitmq: { condition: service_healthy } }
  worker:
    extends: { file: ../common.yaml, service: node }
    command: amqp-consumer/worker.js
    depends_on: { rabbitmq: { condition: service_healthy } }
