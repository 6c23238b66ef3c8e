# A site behind a login. A restart of web ends its sessions, and a vote needs a new draft and a one-time token.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/club/club.mjs']
  volumes: ['.:/club:ro']
  stop_signal: SIGKILL

services:
  roster: { <<: *service, command: [roster] }
  web: { <<: *service, command: [web], ports: ['127.0.0.1::8000'] }
