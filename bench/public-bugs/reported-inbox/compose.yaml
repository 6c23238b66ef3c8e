# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-inbox-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
x-env: &env { DATABASE_URL: 'mongodb://db/inbox', WEBHOOK_TOKEN: trial }
services:
  db: { extends: { file: ../common.yaml, service: mongodb }, volumes: [/tmp] }
  redis:
    extends: { file: ../common.yaml, service: redis }
    command: [--appendonly, 'yes']
    volumes: [/tmp]
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 60 }
  files:
    extends: { file: ../common.yaml, service: node }
    command: reported-inbox/files.js
    restart: unless-stopped
    volumes: [/tmp]
    healthcheck: *listening
  push:
    extends: { file: ../common.yaml, service: node }
    command: reported-inbox/push.js
    restart: unless-stopped
    volumes: [/tmp]
    healthcheck: *listening
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-inbox/api.js
    environment: *env
    restart: unless-stopped
    depends_on:
      db: { condition: service_healthy }
      redis: { condition: service_healthy }
      files: { condition: service_healthy }
    healthcheck: *listening
    ports: ['127.0.0.1:47443:8000']
  worker:
    extends: { file: ../common.yaml, service: node }
    command: reported-inbox/worker.js
    environment: *env
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy }, push: { condition: service_healthy } }
    healthcheck: *listening
