# A ticket office whose api lacks a timeout, which one line fixes. This finds it:
#   orrery resilience examples/tickets --faults hung
# visitors → web → api → seats
x-service: &service # Orrery names the image that it has built already, so nothing is downloaded.
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/app/main.mjs']

# Each service mounts only its own file, so an edit restarts only that service.
services:
  web:
    <<: *service
    volumes: ['./web.mjs:/app/main.mjs:ro']
    ports: ['127.0.0.1::8000']
  api:
    <<: *service
    volumes: ['./api.mjs:/app/main.mjs:ro']
  seats:
    <<: *service
    volumes: ['./seats.mjs:/app/main.mjs:ro']
  visitors:
    <<: *service
    volumes: ['./visitors.mjs:/app/main.mjs:ro']
