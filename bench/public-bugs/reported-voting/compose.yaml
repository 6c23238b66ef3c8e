name: reported-voting-${V}
x-env: &env
  V: ${V}
  RAILS_ENV: production
  LANG: C.UTF-8
  REDIS_URL: redis://redis:6379/0
  SECRET_KEY_BASE: trial-trial-trial-trial-trial-trial
  MODERATOR_PASSWORD: moderator-trial
services:
  db:
    extends: { file: ../common.yaml, service: db }
    entrypoint: [sh, /cases/reported-voting/postgres.sh, primary]
    volumes: [/tmp]
  replica:
    extends: { file: ../common.yaml, service: db }
    entrypoint: [sh, /cases/reported-voting/postgres.sh, replica]
    volumes: [/tmp]
    depends_on: { db: { condition: service_healthy } }
  redis:
    extends: { file: ../common.yaml, service: redis }
    command: [--appendonly, 'yes']
    volumes: [/tmp]
    healthcheck: { test: [CMD, redis-cli, ping], interval: 2s, retries: 60 }
  api:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [puma, -b, 'tcp://0.0.0.0:8000', -t, '8:8', /cases/reported-voting/config.ru]
    environment: *env
    restart: unless-stopped
    depends_on: { replica: { condition: service_healthy }, redis: { condition: service_healthy } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8000'], interval: 2s, retries: 90 }
    ports: ['127.0.0.1:27461:8000']
  worker:
    extends: { file: ../common.yaml, service: server }
    entrypoint: [sidekiq, -r, /cases/reported-voting/app.rb, -c, '4', -t, '3']
    environment: *env
    restart: unless-stopped
    depends_on: { api: { condition: service_healthy } }
    healthcheck: { test: [CMD, test, -f, /tmp/ready], interval: 2s, retries: 90 }
