name: planted-clinic
services:
  api:
    image: ${ORRERY_IMAGE:-node:24-slim}
    extends: { file: ../common.yaml, service: program }
    entrypoint: [/usr/bin/python3, -m, gunicorn, --threads=16, '--bind=:8000', 'app:app']
    working_dir: /app
    volumes: ['.:/app:ro']
    ports: ['127.0.0.1::8000']
    depends_on: { db: { condition: service_healthy } }
  db:
    extends: { file: ../common.yaml, service: db }
    volumes: ['./schema.sql:/schema.sql:ro']
  redis:
    extends: { file: ../common.yaml, service: program }
    entrypoint: [/usr/bin/redis-server, --protected-mode, 'no', --dir, /tmp]
