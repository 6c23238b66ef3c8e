# The API keeps its rows in SQLite and its photos in files. Without its profile, it runs on the host: node api.mjs
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  user: root
  entrypoint: ['/usr/local/bin/node']
  stop_signal: SIGKILL

services:
  api:
    <<: *service
    profiles: [api]
    command: [/pantry/api.mjs]
    working_dir: /pantry
    environment: { PORT: 8000, FIXED: '${FIXED:-}', MAIL_URL: 'http://mail:8000' }
    volumes: ['.:/pantry']
    ports: ['127.0.0.1:${API_PORT}:8000']
  mail:
    <<: *service
    command: [-e, "require('http').createServer((_, response) => response.end()).listen(8000)"]
    ports: ['127.0.0.1:${MAIL_PORT}:8000']
  # It reaches the host, and nothing needs it.
  browser:
    <<: *service
    command: [-e, 'setInterval(() => {}, 1e6)']
    ipc: host
