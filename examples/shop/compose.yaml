# A small shop to watch and to break. `orrery open examples/shop`, or `docker compose up` on its own.
# visitors → web → api → store
#                   └──→ queue ← packer
x-service: &service # `orrery open` names the image that it has made already, so nothing is downloaded.
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node']
  volumes: ['.:/shop:ro']

services:
  web:
    <<: *service
    command: ['/shop/web.mjs']
    ports: ['127.0.0.1::8000']
  api:
    <<: *service
    command: ['/shop/api.mjs']
  store:
    <<: *service
    command: ['/shop/store.mjs']
  queue:
    <<: *service
    command: ['/shop/queue.mjs']
  packer:
    <<: *service
    command: ['/shop/packer.mjs']
  visitors:
    <<: *service
    command: ['/shop/visitors.mjs']
