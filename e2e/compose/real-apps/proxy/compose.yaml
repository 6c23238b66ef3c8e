# nginx in front of an upstream that is missing from its depends_on. SETTINGS=fixed makes it resolve the name per request.
x-debian: &debian
  image: debian-real-apps:test
  pull_policy: never
  dns: 127.0.0.1 # the name of a stopped container is not passed on to another resolver
  stop_signal: SIGQUIT

services:
  # Starts last only the first time, so that the project comes up.
  proxy:
    <<: *debian
    command: sh -c '[ -e /started ] || until getent hosts pages; do sleep 0.1; done; touch /started; exec nginx -g "daemon off;"'
    volumes: ['./${SETTINGS:-default}.conf:/etc/nginx/sites-enabled/default:ro']
    ports: ['127.0.0.1::80']
  pages:
    <<: *debian
    command: nginx -g 'daemon off;'
