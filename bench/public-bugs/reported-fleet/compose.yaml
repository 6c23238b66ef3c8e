name: reported-fleet-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis:
    extends: { file: ../common.yaml, service: redis }
    command: [--appendonly, 'yes', --appendfsync, always]
    volumes: [/tmp]
  worker: &node
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-fleet/worker.js
    restart: unless-stopped
    environment: { REDIS_URL: 'redis://redis:6379', API_TOKEN: trial }
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
  api:
    <<: *node
    command: reported-fleet/api.js
    ports: ['127.0.0.1:24182:8000']
