# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: planner-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  redis:
    {
      extends: { file: ../common.yaml, service: redis },
      volumes: [/tmp],
      command: [--appendonly, 'yes', --appendfsync, always],
    }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    restart: unless-stopped
    command: planner/api.js
    environment: { JWT_SECRET: development }
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    healthcheck: { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47400:8000']
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    restart: unless-stopped
    command: planner/worker.js
    depends_on: { api: { condition: service_healthy } }
