name: reported-desk-${V}
services:
  db: { extends: { file: ../common.yaml, service: mongodb }, command: [--replSet, app], volumes: [/tmp] }
  bot:
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-desk/bot.js
    restart: unless-stopped
  worker: &node
    image: ${ORRERY_IMAGE}
    extends: { file: ../common.yaml, service: node }
    command: reported-desk/worker.js
    restart: unless-stopped
    environment:
      DATABASE_URL: mongodb://db/app?directConnection=true
      BOT_URL: http://bot:8000/events
      SLACK_TOKEN: trial-slack
    depends_on: { db: { condition: service_healthy } }
  api:
    <<: *node
    command: reported-desk/api.js
    ports: ['127.0.0.1:24172:8000']
