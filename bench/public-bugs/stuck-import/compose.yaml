name: stuck-import-${V}
x-ruby: &ruby
  extends: { file: ../common.yaml, service: server }
  init: true
  working_dir: /cases/stuck-import
  restart: unless-stopped
  environment: { V: '${V}', DATABASE_URL: 'postgres://app@db/postgres?pool=10', REDIS_URL: 'redis://redis:6379/0' }
  depends_on: { db: { condition: service_healthy }, redis: { condition: service_started } }
services:
  db:
    extends: { file: ../common.yaml, service: db }
    environment: { SCHEMA: stuck-import/init.sql }
    volumes: [/tmp]
  redis: { extends: { file: ../common.yaml, service: redis }, command: --appendonly yes, volumes: [/tmp] }
  api:
    <<: *ruby
    image: ${ORRERY_IMAGE}
    entrypoint: puma -b tcp://0.0.0.0:8000 -t 8:8 -e production
    ports: ['127.0.0.1:${PORT:-24203}:8000']
  worker: { <<: *ruby, entrypoint: sidekiq -r ./models.rb -c 3 -e production }
