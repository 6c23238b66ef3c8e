# Needs Debian's php-cli and php-mysql on the Docker host.
name: reported-assets-${V}
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  web:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    stop_grace_period: 1s
    entrypoint: [sh, /cases/reported-assets/start.sh]
    restart: unless-stopped
    environment:
      V: ${V:?old or new}
      PHP_CLI_SERVER_WORKERS: 8
      DB_HOST: db
      DB_NAME: app
      DB_USER: app
      DB_PASSWORD: trial
    depends_on: { db: { condition: service_healthy } }
    ports: ['127.0.0.1:${PORT:-24184}:8000']
