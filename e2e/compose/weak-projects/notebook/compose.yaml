# Keeps its notes only in memory, so that a restart, or a single request that reaches the original, shows in them.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/notebook/notebook.mjs']
  volumes: ['.:/notebook:ro']
  stop_signal: SIGKILL

services:
  store: { <<: *service, command: [store] }
  web: { <<: *service, command: [web], ports: ['127.0.0.1:${PORT:-8000}:8000'], restart: always }
