# Callers that reconnect only once, and then give up (ferry) or crash (barge), beside one that always does (pilot).
x-service: &service
  image: ${ORRERY_IMAGE:-node:24-slim}
  entrypoint: ['/usr/local/bin/node', '/ferry/ferry.mjs']
  volumes: ['.:/ferry:ro']
  stop_signal: SIGKILL

services:
  dock: { <<: *service, command: [dock] }
  ferry: { <<: *service, command: [ferry] }
  barge: { <<: *service, command: [barge] }
  pilot: { <<: *service, command: [pilot] }
