# A market on the PostgreSQL of the machine. Every write has a defect unless FIXED is set; README.md lists them.
x-node: &node
  image: ${ORRERY_IMAGE:-node:24-slim}
  init: true
  volumes: ['.:/market:ro', '${NODE_MODULES:-../../../../node_modules}:/node_modules:ro']
  environment:
    FIXED: '${FIXED:-}'
    ON_LOSS: '${ON_LOSS:-}'
    RATE_LIMIT: '${RATE_LIMIT:-}'
    DATABASE_URL: 'postgres://market:test@db/postgres'
    BILLING_SECRET: whsec_test

services:
  api:
    <<: *node
    entrypoint: ['/usr/local/bin/node', '/market/api.mjs']
    ports: ['127.0.0.1::8000']
    depends_on:
      db: { condition: service_healthy }
      replica: { condition: service_healthy, required: false }
  worker:
    <<: *node
    profiles: [market, invoices]
    entrypoint: ['/usr/local/bin/node', '${WORKER_FLAG:---no-watch}', '/market/worker.mjs']
    depends_on: { db: { condition: service_healthy } }
  alarms:
    <<: *node
    profiles: [market]
    entrypoint: ['/usr/local/bin/node', '/market/alarms.mjs']
    deploy: { replicas: 2 }
    depends_on: { db: { condition: service_healthy } }
  janitor:
    <<: *node
    profiles: [wiki]
    entrypoint: ['/usr/local/bin/node', '/market/janitor.mjs']
    depends_on: { db: { condition: service_healthy } }
  sweeper:
    <<: *node
    profiles: [cinema]
    entrypoint: ['/usr/local/bin/node', '/market/sweeper.mjs']
    depends_on: { db: { condition: service_healthy } }
  printer:
    <<: *node
    profiles: [printshop]
    entrypoint: ['/usr/local/bin/node', '/market/printer.mjs']
    depends_on: { db: { condition: service_healthy } }
  van:
    <<: *node
    profiles: [courier]
    entrypoint: ['/usr/local/bin/node', '/market/van.mjs']
    depends_on: { db: { condition: service_healthy } }
  files:
    <<: *node
    profiles: [depot, market, studio, files]
    entrypoint: ['/usr/local/bin/node', '/market/files.mjs']
  db: &db
    image: ${ORRERY_IMAGE:-node:24-slim}
    entrypoint: ['/bin/sh', '/market/db.sh']
    user: '65534'
    stop_signal: SIGINT
    environment: { POSTGRES_USER: market, POSTGRES_PASSWORD: test }
    volumes:
      - '.:/market:ro'
      - '/usr/bin:/usr/bin:ro'
      - '/usr/lib:/usr/lib:ro'
      - '/usr/share:/usr/share:ro'
      - '/etc/passwd:/etc/passwd:ro'
    healthcheck:
      test: ['CMD', '/usr/bin/bash', '-c', ': </dev/tcp/127.0.0.1/5432']
      start_interval: 1s
      start_period: 4m
  replica:
    <<: *db
    profiles: [market]
    environment: { POSTGRES_USER: market, POSTGRES_PASSWORD: test, PRIMARY: db }
    depends_on: { db: { condition: service_healthy } }
  redis:
    <<: *db
    profiles: [studio, printshop, depot]
    entrypoint: ['/usr/bin/redis-server', '--protected-mode', 'no', '--save', '']
    environment: {}
    healthcheck: { disable: true }
  queue:
    <<: *db
    profiles: [courier]
    entrypoint: ['/usr/bin/redis-server', '--protected-mode', 'no', '--dir', '/tmp', '--save', '${FIXED:+3600 1}']
    environment: {}
    healthcheck: { disable: true }
