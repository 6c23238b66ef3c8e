name: planted-flask-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  carrier:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: gunicorn -b :8000 --chdir /cases/planted-flask carrier:app
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: gunicorn -b :8000 --threads 8 --chdir /cases/planted-flask app:app
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    ports: ['127.0.0.1:${PORT:-24121}:8000']
