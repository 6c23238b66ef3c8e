name: reported-hotel-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  payments:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: gunicorn -b :8000 --threads 8 --chdir /cases/reported-hotel payments:app
    restart: unless-stopped
    environment: { WEBHOOK_URL: 'http://api:8000/webhooks/payments' }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    command: gunicorn -b :8000 --threads 8 --chdir /cases/reported-hotel app:app
    restart: unless-stopped
    environment: { PAYMENTS_URL: 'http://payments:8000' }
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24165:8000']
