# A library with planted weak spots, and one reader that is careful. Its programs run on the Python, PostgreSQL and clients
# of the machine.
x-service: &service
  image: ${ORRERY_IMAGE:-python:3}
  entrypoint: ['/usr/bin/python3']
  volumes: &volumes
    - '.:/library:ro'
    - '/usr/bin:/usr/bin:ro'
    - '/usr/lib:/usr/lib:ro'
    - '/usr/share:/usr/share:ro'
    - '/lib:/lib:ro'
    - '/lib64:/lib64:ro'
    - '/etc/passwd:/etc/passwd:ro'
  working_dir: /library
  stop_signal: SIGKILL

services:
  books:
    <<: *service
    entrypoint: ['/bin/sh', '/library/books.sh']
    user: '65534'
    shm_size: 256m
  desk:
    <<: *service
    command: ['-m', 'gunicorn', '--bind=:8000', '--threads=50', '--worker-tmp-dir=/dev/shm', 'desk:app']
    healthcheck:
      # A liveness check only: it does not test whether the desk can lend a book.
      test: ['CMD', 'wget', '-qO-', 'http://localhost:8000/open']
      interval: 2s
  catalogue:
    <<: *service
    command: ['-m', 'gunicorn', '--bind=:8000', '--threads=50', '--worker-tmp-dir=/dev/shm', 'catalogue:app']
  shelf:
    <<: *service
    entrypoint: ['/usr/bin/redis-server', '--bind', '0.0.0.0', '--protected-mode', 'no', '--save', '']
  visitors:
    <<: *service
    command: ['visitors.py']
  poems:
    <<: *service
    command: ['poems.py']
  index:
    <<: *service
    command: ['index.py']
  reader:
    <<: *service
    command: ['reader.py']
  loans: &loans
    <<: *service
    profiles: [loans]
    command: ['-m', 'gunicorn', '--bind=:8000', '--workers=2', '--preload', 'loans:app']
    ports: ['127.0.0.1::8000']
  returns:
    <<: *loans
    command: ['-m', 'gunicorn', '--bind=:8000', '--workers=2', '--preload', '--timeout=90', 'loans:app']
    environment: { TIMEOUT: 28 }
