name: warehouse-${V}
x-php: &environment
  V: ${V:?old or new}
  PHPRC: /cases/warehouse/php.ini
  DB_DSN: mysql:host=db;dbname=app;charset=utf8mb4
  DB_USER: app
  DB_PASSWORD: trial
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  app:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [sh, -c, 'php /cases/warehouse/migrate.php && exec php-fpm8.2 -F -y /cases/warehouse/fpm.conf']
    environment: *environment
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/9000'], interval: 2s, retries: 60 }
  web:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [nginx, -e, stderr, -c, /cases/warehouse/nginx.conf]
    restart: unless-stopped
    depends_on: { app: { condition: service_healthy } }
    ports: ['127.0.0.1:47370:8000']
  cron:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [sh, -c, 'trap exit TERM; while :; do php /cases/warehouse/cron.php; sleep 1; done']
    environment: *environment
    restart: unless-stopped
    depends_on: { app: { condition: service_healthy } }
