# Only a database, the Redis of the machine. The test is the application, on the host.
services:
  till:
    image: ${ORRERY_IMAGE:-node:24-slim}
    entrypoint: ['/usr/bin/redis-server', '--bind', '0.0.0.0', '--protected-mode', 'no', '--save', '']
    volumes: ['/usr/bin:/usr/bin:ro', '/usr/lib:/usr/lib:ro', '/lib:/lib:ro', '/lib64:/lib64:ro']
    ports: ['127.0.0.1::6379']
