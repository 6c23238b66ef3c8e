# A ticket office with three weak spots, each fixed in one line. This finds them:
#   orrery resilience examples/tickets --request "POST web:8000/buy?name={value}" --read "GET web:8000/bookings?name={value}"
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
