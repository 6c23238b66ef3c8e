# A caller without a timeout that always reconnects (pilot), and its server.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/ferry/ferry.mjs']
  volumes: ['.:/ferry:ro']
  stop_signal: SIGKILL

services:
  dock: { <<: *service, command: [dock] }
  pilot: { <<: *service, command: [pilot] }
