name: full-row-save-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: python }
    working_dir: /cases/full-row-save
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24103:8000']
