# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: courier-${V}
services:
  shipments-db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  billing-db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  nats: { extends: { file: ../common.yaml, service: nats }, volumes: [/tmp], command: [-js, -sd, /tmp] }
  shipments:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    restart: unless-stopped
    command: courier/shipments.js
    environment: { DATABASE_URL: 'postgres://app@shipments-db/postgres' }
    depends_on: { shipments-db: { condition: service_healthy }, nats: { condition: service_started } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
  billing:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    restart: unless-stopped
    command: courier/billing.js
    environment: { DATABASE_URL: 'postgres://app@billing-db/postgres' }
    depends_on: { billing-db: { condition: service_healthy }, nats: { condition: service_started } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
  gateway:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    restart: unless-stopped
    command: courier/gateway.js
    depends_on: { shipments: { condition: service_healthy }, billing: { condition: service_healthy } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47390:8000']
