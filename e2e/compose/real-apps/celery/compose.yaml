# Celery with RabbitMQ as its broker and Redis as its result backend, with default timeouts. Only a built-in task runs.
# With `SETTINGS=fixed`, it has the setting that Orrery's report names. `../build-image.sh` builds the image.
x-debian: &debian
  image: debian-real-apps:test
  pull_policy: never
x-celery: &celery
  <<: *debian
  environment:
    CELERY_CONFIG_MODULE: ${SETTINGS:-default}
    PYTHONPATH: /config
    PYTHONDONTWRITEBYTECODE: '1'
  user: nobody
  working_dir: /tmp
  volumes: ['.:/config:ro']
  stop_signal: SIGKILL
  depends_on: { rabbitmq: { condition: service_healthy }, redis: { condition: service_started } }

services:
  beat: { <<: *celery, command: celery beat --loglevel info }
  worker: { <<: *celery, command: celery worker --concurrency 2 --loglevel info }
  rabbitmq:
    <<: *debian
    hostname: rabbitmq
    user: rabbitmq
    command: /usr/lib/rabbitmq/bin/rabbitmq-server
    environment:
      RABBITMQ_DEFAULT_USER: app
      RABBITMQ_DEFAULT_PASS: test
      RABBITMQ_LOGS: '-'
      # Erlang's schedulers would otherwise use CPU time while they wait.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +sbwt none +sbwtdcpu none +sbwtdio none
    healthcheck:
      test: ['CMD', 'bash', '-c', ': </dev/tcp/127.0.0.1/5672']
      start_interval: 2s
      start_period: 4m
  redis:
    <<: *debian
    command: redis-server --protected-mode no --save ''
