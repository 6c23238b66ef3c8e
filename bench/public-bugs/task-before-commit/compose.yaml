name: task-before-commit-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    working_dir: /cases/task-before-commit
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24106}:8000']
  worker:
    extends: { file: ../common.yaml, service: python }
    working_dir: /cases/task-before-commit
    command: celery -A app worker --concurrency 2 --loglevel info
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
