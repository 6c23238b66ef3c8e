name: reported-forum-${V}
services:
  db: { extends: { file: ../common.yaml, service: mongodb }, command: [--replSet, app], volumes: [/tmp] }
  mail:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-forum/mail.js
    restart: unless-stopped
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-forum/worker.js
    restart: unless-stopped
    environment: { DATABASE_URL: 'mongodb://db/app?directConnection=true', SMTP_URL: 'smtp://mail:2525' }
    depends_on: { db: { condition: service_healthy } }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-forum/api.js
    restart: unless-stopped
    environment: { DATABASE_URL: 'mongodb://db/app?directConnection=true' }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24164:8000']
