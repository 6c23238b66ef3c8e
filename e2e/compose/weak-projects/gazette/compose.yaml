# Two callers that exit when the archive fails: one is built, and one has no readable log.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/gazette/gazette.mjs']
  volumes: ['.:/gazette:ro']
  stop_signal: SIGKILL

services:
  archive: { <<: *service, command: [archive] }
  editor:
    build: { context: ., args: { BASE: '${ORRERY_IMAGE:-node:24-slim}' } }
    stop_signal: SIGKILL
  mute: { <<: *service, command: [mute], logging: { driver: none } }
