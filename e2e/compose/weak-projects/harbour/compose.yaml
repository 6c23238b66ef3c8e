# Services that share the namespaces of a gate, a site that hides an outage behind 404, and a subscriber that never reconnects.
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/harbour/harbour.mjs']
  volumes: ['.:/harbour:ro']
  stop_signal: SIGKILL

services:
  gate: { <<: *service, command: [idle] }
  berths: { <<: *service, command: [berths], network_mode: 'service:gate' }
  guard: { <<: *service, command: [idle], network_mode: 'service:gate', pid: 'service:gate' }
  site: { <<: *service, command: [site] }
  visitors: { <<: *service, command: [visitors] }
  radio: { <<: *service, command: [radio] }
