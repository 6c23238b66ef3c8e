name: reported-press-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, pull_policy: never, volumes: [/tmp] }
  provider:
    image: ${ORRERY_IMAGE}
    pull_policy: never
    extends: { file: ../common.yaml, service: node }
    command: reported-press/provider.js
    restart: unless-stopped
  worker:
    image: ${ORRERY_IMAGE}
    pull_policy: never
    extends: { file: ../common.yaml, service: node }
    command: reported-press/worker.js
    restart: unless-stopped
    environment: { PROVIDER_URL: 'http://provider:8000' }
    depends_on: { db: { condition: service_healthy } }
  api:
    image: ${ORRERY_IMAGE}
    pull_policy: never
    extends: { file: ../common.yaml, service: node }
    command: reported-press/api.js
    restart: unless-stopped
    environment: { PROVIDER_URL: 'http://provider:8000' }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:43422:8000']
