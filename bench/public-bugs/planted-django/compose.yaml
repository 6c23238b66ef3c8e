name: planted-django-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  worker: &python
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: app worker
    init: true
    environment: { PYTHONPATH: /cases/planted-django, DATABASE_URL: 'mysql://app:trial@db/app' }
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
  api:
    <<: *python
    command: gunicorn -b :8000 --threads 8 app:application
    ports: ['127.0.0.1:24144:8000']
