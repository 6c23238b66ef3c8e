# A load balancer with replicas that each serve 25 requests a second. How does it scale, and what if one freezes?
# balancer → server × 3
x-service: &service # `orrery open` names the image that it has made already, so nothing is downloaded.
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node']
  volumes: ['.:/app:ro']
  stop_signal: SIGKILL

services:
  balancer:
    <<: *service
    # With `request` instead of `connect`, its health check notices a frozen server.
    command: ['/app/balancer.mjs', 'connect']
    ports: ['127.0.0.1::8000']
  server:
    <<: *service
    command: ['/app/server.mjs']
    deploy: { replicas: 3 }
