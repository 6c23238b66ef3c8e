name: gym-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  redis: { extends: { file: ../common.yaml, service: redis }, volumes: [/tmp] }
  web:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [ruby, /cases/gym/app.rb, -o, 0.0.0.0, -p, '8000']
    environment: &environment
      V: ${V:?old or new}
      APP_ENV: production
      LANG: C.UTF-8
      DATABASE_URL: postgres://app@db/postgres?pool=10
      REDIS_URL: redis://redis:6379
    restart: unless-stopped
    depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
    healthcheck: { test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8000'], interval: 2s, retries: 60 }
    ports: ['127.0.0.1:47360:8000']
  worker:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [sidekiq, -r, /cases/gym/jobs.rb, -c, '4']
    environment: *environment
    restart: unless-stopped
    depends_on: { web: { condition: service_healthy } }
  doors:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [ruby, /cases/gym/doors.rb, -o, 0.0.0.0, -p, '8000', -e, production]
    restart: unless-stopped
    volumes: [/tmp]
    ports: ['127.0.0.1:47361:8000']
