name: reported-school-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, command: [--appendonly, 'yes'], volumes: [/tmp] }
  mail:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-forum/mail.js
    restart: unless-stopped
  worker: &node
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-school/worker.js
    restart: unless-stopped
    environment:
      DATABASE_URL: mysql://app:trial@db/app
      REDIS_URL: redis://redis:6379
      SMTP_URL: smtp://mail:2525
      WEBHOOK_SECRET: trial
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
  web:
    <<: *node
    command: reported-school/app.js
    ports: ['127.0.0.1:24171:8000']
