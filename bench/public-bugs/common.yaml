# Shared by the cases. V is "old" or "new". The servers are the Docker host's own, which are mounted read-only.
services:
  node:
    image: ${ORRERY_IMAGE}
    init: true
    entrypoint: [/usr/local/bin/node]
    working_dir: /cases
    volumes: ['.:/cases:ro']
    environment: { V: '${V:?old or new}', DATABASE_URL: 'postgres://app@db/postgres' }
  api:
    extends: node
    ports: ['127.0.0.1::8000']
  server:
    image: ${ORRERY_IMAGE}
    user: '65534'
    working_dir: /tmp
    environment:
      {
        HOME: /tmp,
        PATH: '${SERVERS:-/opt}/bin:/opt/orrery-tests/mysql/bin:/opt/orrery-tests/mongodb/bin:/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin',
      }
    volumes:
      - /usr:/usr:ro
      - /bin:/bin:ro
      - /lib:/lib:ro
      - /lib64:/lib64:ro
      - /etc/passwd:/etc/passwd:ro
      - /etc/alternatives:/etc/alternatives:ro
      - ${SERVERS:-/opt}:${SERVERS:-/opt}:ro
      - .:/cases:ro
  db:
    extends: server
    entrypoint: [sh, /cases/postgres.sh]
    stop_signal: SIGINT
    healthcheck:
      { test: '/usr/lib/postgresql/*/bin/pg_isready -h 127.0.0.1 -U app -d postgres', interval: 2s, retries: 60 }
  redis:
    extends: server
    entrypoint: [redis-server, --protected-mode, 'no']
  nats:
    extends: server
    entrypoint: [nats-server]
  rabbitmq:
    extends: server
    hostname: rabbitmq
    entrypoint: [rabbitmq-server]
    environment:
      RABBITMQ_DEFAULT_USER: app
      RABBITMQ_DEFAULT_PASS: trial
      RABBITMQ_MNESIA_BASE: /tmp/data
      RABBITMQ_LOG_BASE: /tmp
      RABBITMQ_ENABLED_PLUGINS_FILE: /tmp/plugins
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +sbwt none +sbwtdcpu none +sbwtdio none
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/5672'], interval: 3s, retries: 60 }
  mysql:
    extends: server
    entrypoint: [sh, /cases/mysql.sh]
    volumes: ['/opt/orrery-tests:/opt/orrery-tests:ro']
    environment: { MYSQL_USER: app, MYSQL_PASSWORD: trial, MYSQL_DATABASE: app }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/3306'], interval: 2s, retries: 90 }
  mongodb:
    extends: server
    entrypoint: [mongod, --bind_ip_all, --dbpath, /tmp, --quiet, --wiredTigerCacheSizeGB, '0.25']
    volumes: ['/opt/orrery-tests:/opt/orrery-tests:ro']
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/27017'], interval: 2s, retries: 60 }
  python:
    extends: server
    entrypoint: [python3, -m]
    command: gunicorn -b :8000 --threads 8 app:application
    environment: { V: '${V:?old or new}', PYTHONPATH: /cases, DATABASE_URL: 'postgres://app@db/postgres' }
