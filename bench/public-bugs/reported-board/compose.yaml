# Needs Debian's ruby-activerecord, ruby-sinatra, ruby-pg, ruby-bcrypt and puma on the Docker host.
name: reported-board-${V}
services:
  db: { extends: { file: ../common.yaml, service: db }, volumes: [/tmp] }
  worker: &ruby
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: server }
    entrypoint: [ruby]
    command: /cases/reported-board/worker.rb
    restart: unless-stopped
    environment: { V: '${V:?old or new}', APP_ENV: production, DATABASE_URL: 'postgres://app@db/postgres' }
    depends_on: { db: { condition: service_healthy } }
  api:
    <<: *ruby
    command: /cases/reported-board/app.rb
    ports: ['127.0.0.1:24183:8000']
