# A store that never works again after a restart, so that the project cannot be restored.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/mill/mill.mjs']
  volumes: ['.:/mill:ro']
  stop_signal: SIGKILL

services:
  silo: { <<: *service, command: [silo], user: '0' }
  miller: { <<: *service, command: [miller] }
