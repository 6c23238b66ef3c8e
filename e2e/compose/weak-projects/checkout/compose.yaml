# A shop on the PostgreSQL of the machine. `README.md` lists the values of `DEFECT`.
x-node: &node
  image: ${ORRERY_IMAGE:-node:24-slim}
  volumes: ['.:/checkout:ro', '${NODE_MODULES:-../../../../node_modules}:/node_modules:ro']
  restart: always

services:
  api:
    <<: *node
    entrypoint: ['/usr/local/bin/node', '/checkout/app.mjs']
    environment: &environment
      DEFECT: '${DEFECT:-none}'
      PROFILES: '${COMPOSE_PROFILES:-}'
      DATABASE_URL: 'postgres://shop:test@db/postgres'
    ports: ['127.0.0.1::8000']
    depends_on: { db: { condition: service_healthy } }
  pay:
    <<: *node
    entrypoint: ['/usr/local/bin/node', '/checkout/sink.mjs']
    ports: ['127.0.0.1::8000']
  printer: &jobs
    <<: *node
    profiles: [jobs]
    entrypoint: ['/usr/local/bin/node', '/checkout/jobs.mjs']
    command: [printer]
    environment: *environment
    depends_on: { db: { condition: service_healthy } }
  reminder: { <<: *jobs, command: [reminder], deploy: { replicas: 2 } }
  queue:
    image: ${ORRERY_IMAGE:-node:24-slim}
    profiles: [jobs]
    entrypoint: ['/bin/sh', '-c']
    command:
      - |
        case '${DEFECT:-}' in *forgets-labels*) keeps=no ;; *) keeps=yes ;; esac
        exec /usr/bin/redis-server --protected-mode no --dir /tmp --save '' --appendonly $$keeps
    volumes: ['/usr/bin:/usr/bin:ro', '/usr/lib:/usr/lib:ro']
  db:
    image: ${ORRERY_IMAGE:-node:24-slim}
    entrypoint: ['/bin/sh', '/checkout/db.sh']
    user: '65534'
    stop_signal: SIGINT
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: test }
    volumes:
      - '.:/checkout:ro'
      - '/usr/bin:/usr/bin:ro'
      - '/usr/lib:/usr/lib:ro'
      - '/usr/share:/usr/share:ro'
      - '/etc/passwd:/etc/passwd:ro'
    healthcheck:
      test: ['CMD', '/usr/bin/bash', '-c', ': </dev/tcp/127.0.0.1/5432']
      start_interval: 1s
      start_period: 4m
