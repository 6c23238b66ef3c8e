# The health checks look for a listener on port 8000 (0x1F40), because the image has no bash.
name: reported-expenses-${V}
x-listening:
  &listening { test: [CMD, grep, -qE, ':1F40 0+:0000', /proc/net/tcp, /proc/net/tcp6], interval: 2s, retries: 60 }
x-php: &php
  extends: { file: ../common.yaml, service: server }
  environment: { V: '${V}', WEBHOOK_SECRET: trial, PHP_INI_SCAN_DIR: /etc/php/8.2/cli/conf.d }
  volumes: ['/etc/php:/etc/php:ro']
  restart: unless-stopped
services:
  db: { extends: { file: ../common.yaml, service: mysql }, volumes: [/tmp] }
  billing:
    extends: { file: ../common.yaml, service: node }
    command: reported-expenses/billing.mjs
    restart: unless-stopped
    volumes: [/tmp]
    healthcheck: *listening
  renderer:
    extends: { file: ../common.yaml, service: node }
    command: reported-expenses/renderer.mjs
    restart: unless-stopped
    healthcheck: *listening
  api:
    <<: *php
    image: ${ORRERY_IMAGE}
    entrypoint: [sh, -c]
    command:
      - php /cases/reported-expenses/artisan migrate --force --path migrations && exec php-fpm8.2 -F -y /cases/reported-expenses/fpm.conf
    depends_on: { db: { condition: service_healthy }, billing: { condition: service_healthy } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/9000'], interval: 2s, retries: 60 }
  worker:
    <<: *php
    entrypoint: [php, /cases/reported-expenses/artisan, 'queue:work', --sleep=1, --tries=30, --backoff=2]
    depends_on: { api: { condition: service_healthy }, renderer: { condition: service_healthy } }
    healthcheck: { test: [CMD, grep, -q, 'queue:work', /proc/1/cmdline], interval: 2s, retries: 60 }
  nginx:
    extends: { file: ../common.yaml, service: server }
    entrypoint: [nginx, -e, stderr, -c, /cases/reported-expenses/nginx.conf]
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
    healthcheck: *listening
    ports: ['127.0.0.1:27462:8000']
