# Needs Debian's php-cli and php-mysql on the Docker host.
name: reported-bakery-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  web:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    stop_grace_period: 1s
    entrypoint: [sh, /cases/reported-bakery/start.sh]
    restart: unless-stopped
    environment: &environment
      V: ${V:?old or new}
      PHP_CLI_SERVER_WORKERS: 8
      DB_HOST: db
      DB_NAME: app
      DB_USER: app
      DB_PASSWORD: trial
      IPN_SECRET: trial
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:24191:8000']
  cron:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    stop_grace_period: 1s
    working_dir: /cases/reported-bakery
    entrypoint: [sh, -c, 'while sleep 2; do php -c php.ini cron.php; done']
    restart: unless-stopped
    environment: *environment
    depends_on: { db: { condition: service_healthy } }
