# Orders and pg-boss jobs in the PostgreSQL of the machine. `../README.md` lists the values of `DEFECT`.
x-node: &node
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/laundry/laundry.mjs']
  init: true
  volumes: ['.:/laundry:ro']
  environment:
    DEFECT: ${DEFECT:-none}
    PROFILES: ${COMPOSE_PROFILES:-}
    DATABASE_URL: postgres://laundry:test@db/postgres
  depends_on: { db: { condition: service_healthy } }

services:
  api: { <<: *node, command: [api], profiles: [jobs], ports: ['127.0.0.1:${PORT:-}:8000'] }
  worker: { <<: *node, command: [worker], profiles: [jobs] }
  mailer: { <<: *node, command: [mailer], profiles: [mail], environment: {}, ports: ['127.0.0.1::8000'] }
  courier: { <<: *node, command: [courier], profiles: [mail], environment: {} }
  db:
    image: ${ORRERY_IMAGE:-node:24-slim}
    entrypoint: ['/bin/sh', '/laundry/db.sh']
    user: '65534'
    stop_signal: SIGINT
    environment: { POSTGRES_USER: laundry, POSTGRES_PASSWORD: test, TLS: '${TLS:-off}' }
    ports: ['127.0.0.1:${DB_PORT:-54329}:5432']
    volumes:
      - '.:/laundry:ro'
      - '/usr/bin:/usr/bin:ro'
      - '/usr/lib:/usr/lib:ro'
      - '/usr/share:/usr/share:ro'
      - '/etc/passwd:/etc/passwd:ro'
    healthcheck:
      test: ['CMD', '/usr/bin/bash', '-c', ': </dev/tcp/127.0.0.1/5432']
      start_interval: 2s
      start_period: 4m
