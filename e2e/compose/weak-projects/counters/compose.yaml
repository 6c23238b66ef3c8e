# A counter in each database server of the machine. POST /<store>/racy loses an update, and POST /<store>/atomic does not.
x-server: &server
  image: ${ORRERY_IMAGE:-node:24-slim}
  user: '65534'
  working_dir: /tmp
  volumes:
    - '.:/counters:ro'
    - '/opt/orrery-tests:/opt/orrery-tests:ro'
    - '/usr/bin:/usr/bin:ro'
    - '/usr/lib:/usr/lib:ro'
    - '/usr/share:/usr/share:ro'
    - '/etc/passwd:/etc/passwd:ro'
x-starting: &starting { start_interval: 1s, start_period: 4m }

services:
  api:
    image: ${ORRERY_IMAGE:-node:24-slim}
    init: true
    entrypoint: [/usr/local/bin/node, /counters/api.mjs]
    volumes: ['.:/counters:ro', '${NODE_MODULES:-../../../../node_modules}:/node_modules:ro']
    ports: ['127.0.0.1::8000']
    depends_on:
      postgres: { condition: service_healthy }
      mysql: { condition: service_healthy }
      mongodb: { condition: service_healthy }
      redis: { condition: service_started }
  postgres:
    <<: *server
    entrypoint: [/bin/sh, /counters/postgres.sh]
    stop_signal: SIGINT
    environment: { POSTGRES_USER: counters }
    healthcheck: { <<: *starting, test: [CMD, /usr/bin/bash, -c, ': </dev/tcp/127.0.0.1/5432'] }
  mysql:
    <<: *server
    entrypoint: [/bin/sh, /counters/mysql.sh]
    environment: { MYSQL_USER: counters, MYSQL_PASSWORD: test, MYSQL_DATABASE: counters }
    healthcheck: { <<: *starting, test: [CMD, /usr/bin/bash, -c, ': </dev/tcp/127.0.0.1/3306'] }
  mongodb:
    <<: *server
    entrypoint: [/opt/orrery-tests/mongodb/bin/mongod, --bind_ip_all, --dbpath, /tmp, --quiet]
    healthcheck: { <<: *starting, test: [CMD, /usr/bin/bash, -c, ': </dev/tcp/127.0.0.1/27017'] }
  redis:
    <<: *server
    entrypoint: [/usr/bin/redis-server, --protected-mode, 'no', --save, '']
