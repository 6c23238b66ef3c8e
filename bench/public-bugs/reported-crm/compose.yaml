name: reported-crm-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, command: [--appendonly, 'yes'], volumes: [/tmp] }
  provider:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-crm/provider.js
    restart: unless-stopped
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-crm/worker.js
    restart: unless-stopped
    environment: { REDIS_URL: 'redis://redis', PROVIDER_URL: 'http://provider:8000' }
    depends_on: { db: { condition: service_healthy } }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-crm/api.js
    restart: unless-stopped
    environment: { REDIS_URL: 'redis://redis', WEBHOOK_KEY: trial }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24192:8000']
