name: reported-gym-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, pull_policy: never, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    pull_policy: never
    extends: { file: ../common.yaml, service: node }
    command: reported-gym/api.js
    restart: unless-stopped
    environment: { WEBHOOK_KEY: trial }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-43421}:8000']
