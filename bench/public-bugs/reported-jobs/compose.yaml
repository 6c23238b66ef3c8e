name: reported-jobs-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, command: [--appendonly, 'yes'], volumes: [/tmp] }
  mail:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-jobs/mail.js
    restart: unless-stopped
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-jobs/worker.js
    restart: unless-stopped
    environment: { REDIS_URL: 'redis://redis', SMTP_URL: 'smtp://mail:1025' }
    depends_on: { db: { condition: service_healthy } }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-jobs/api.js
    restart: unless-stopped
    environment: { REDIS_URL: 'redis://redis', CRON_KEY: trial }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24163}:8000']
