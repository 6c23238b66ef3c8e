# WordPress behind nginx, with default timeouts. With `SETTINGS=fixed`, it has the settings that Orrery's report names.
# `../build-image.sh` builds the image.
x-debian: &debian
  image: debian-real-apps:test
  pull_policy: never
  # Names outside the project do not resolve, so that WordPress cannot look for updates.
  dns: 127.0.0.1
  stop_signal: SIGQUIT

services:
  nginx:
    <<: *debian
    command: nginx -g 'daemon off;'
    volumes:
      - ./site.conf:/etc/nginx/sites-enabled/default:ro
      - ./${SETTINGS:-default}/upstream.conf:/etc/nginx/upstream.conf:ro
    ports: ['127.0.0.1::80']
    depends_on: [wordpress]
  wordpress:
    <<: *debian
    command: sh -c 'mkdir -p /run/php; exec php-fpm8.2 --nodaemonize'
    volumes:
      - ./pool.conf:/etc/php/8.2/fpm/pool.d/zz.conf:ro
      - ./config.php:/etc/wordpress/config-default.php:ro
      - ./${SETTINGS:-default}/php.ini:/etc/php/8.2/fpm/conf.d/zz.ini:ro
    depends_on: { db: { condition: service_healthy } }
  db:
    <<: *debian
    command: >-
      sh -c 'install -d -o mysql /run/mysqld;
      exec mariadbd --user mysql --bind-address 0.0.0.0 --skip-name-resolve --init-file /init.sql'
    volumes: ['./init.sql:/init.sql:ro']
    healthcheck:
      test: 'mariadb-admin ping'
      start_interval: 2s
      start_period: 4m
