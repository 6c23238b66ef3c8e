# A shop on PostgreSQL with three defects, each fixed in one line of web.mjs. This finds them:
#   orrery resilience examples/orders --learn --faults cut,twice,pair
# Place an order, pay for it and cancel it. Then press Enter.
services:
  web:
    image: ${ORRERY_IMAGE:-node:24-slim} # Orrery names the image that it has built already.
    init: true
    entrypoint: ['/usr/local/bin/node', '/app/web.mjs']
    volumes: ['./web.mjs:/app/web.mjs:ro', './database.mjs:/app/database.mjs:ro']
    ports: ['127.0.0.1::8000']
    depends_on: { db: { condition: service_healthy } }
  db:
    image: postgres:18-alpine
    # No port is published, so only the project can connect.
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: shop, POSTGRES_HOST_AUTH_METHOD: trust }
    volumes: ['./init.sql:/docker-entrypoint-initdb.d/init.sql:ro']
    healthcheck: { test: ['CMD', 'pg_isready', '--host=127.0.0.1'], interval: 1s, retries: 120 }
