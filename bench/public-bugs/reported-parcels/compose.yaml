# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-parcels-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
x-env: &env { AMQP_URL: 'amqp://app:trial@rabbitmq?heartbeat=5', WEBHOOK_SECRET: trial }
x-mock: &mock
  extends: { file: ../common.yaml, service: node }
  command: reported-parcels/mock.js
  restart: unless-stopped
  volumes: [/tmp]
  healthcheck: *listening
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  rabbitmq: { extends: { file: ../common.yaml, service: rabbitmq }, volumes: [/tmp] }
  carrier: *mock
  mailer: *mock
  storefront: *mock
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-parcels/api.js
    environment: *env
    restart: unless-stopped
    deploy: { replicas: 2 }
    depends_on:
      db: { condition: service_healthy }
      rabbitmq: { condition: service_healthy }
      carrier: { condition: service_healthy }
      mailer: { condition: service_healthy }
      storefront: { condition: service_healthy }
    healthcheck: *listening
  worker:
    extends: { file: ../common.yaml, service: node }
    command: reported-parcels/worker.js
    environment: *env
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
    healthcheck: { test: [CMD, test, -f, /tmp/ready], interval: 2s, retries: 60 }
  nginx:
    extends: { file: ../common.yaml, service: server }
    entrypoint: [nginx, -e, stderr, -c, /cases/reported-parcels/nginx.conf]
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
    healthcheck: *listening
    ports: ['127.0.0.1:27464:8000']
