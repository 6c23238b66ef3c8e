# Each sign-up makes a worker call a mail provider, which is not part of the project.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/newsletter/newsletter.mjs']
  volumes: ['.:/newsletter:ro']
  dns: 127.0.0.1
  stop_signal: SIGKILL

services:
  web: { <<: *service, command: [web], ports: ['127.0.0.1::8000'] }
  worker: { <<: *service, command: [worker], restart: always }
