name: reported-teams-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  storage:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-teams/storage.js
    restart: unless-stopped
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-teams/api.js
    restart: unless-stopped
    environment: { DATABASE_URL: 'mysql://app:trial@db/app', STORAGE_URL: 'http://storage:8000' }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24162}:8000']
