# Callers of one service: one caches its address for 30 s like a JVM, one reads an event stream and reconnects, and one
# sends datagrams to an address that it resolved only once.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/tower/tower.mjs']
  volumes: ['.:/tower:ro']
  stop_signal: SIGKILL

services:
  radar: { <<: *service, command: [radar] }
  planner: { <<: *service, command: [planner], depends_on: [radar] }
  screen: { <<: *service, command: [screen], depends_on: [radar] }
  beacon: { <<: *service, command: [beacon], depends_on: [radar] }
