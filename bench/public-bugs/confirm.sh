#!/usr/bin/env bash
# Shows a case's bug with curl and Docker alone: V=old ORRERY_IMAGE=node:24-slim ./confirm.sh bullmq-outage
cd "$(dirname "$0")/${1:?name a case}" || exit 2
name=$1
compose() { docker compose --progress quiet "$@"; }
trap 'compose down -v -t 1' EXIT
log() { echo "$name $V: $*"; }
get() { curl -s -o /dev/null -m "${2:-6}" -w '%{http_code} ' "http://$api/$1"; }
handled() { compose logs | grep -c ' done '; }
flow() {
  local before
  before=$(handled)
  for _ in 1 2 3 4 5; do get; done
  sleep 3
  echo "-> $(($(handled) - before)) handled"
}
# Arguments: the service, its downtime, and the time for recovery.
outage() {
  log "before: $(flow)"
  compose stop "$1" && sleep "$2" && compose start "$1" && sleep "$3"
  log "after $2 s without $1: $(flow); exited: $(compose ps --services --status exited)"
}
halfway() { log "$1 of the callee between two chunks: $(get '?ms=20000' 40 & sleep 1; compose "$1" catalog; wait)"; }

compose up -d --wait && sleep 8
api=$(compose port api 8000)
case $name in
  bullmq-outage | ioredis-resubscribe) outage redis 12 40 ;;
  postgres-listen | pg-listen-reconnect | graphile-crash) outage db 1 20 ;;
  amqp-consumer) outage rabbitmq 1 25 ;;
  nats-gives-up) outage nats 25 10 ;;
  graphite-reconnect) outage carbon 1 10 ;;
  fetch-half-body) halfway kill; compose start catalog; sleep 5; halfway pause ;;
  axios-body-timeout) halfway pause ;;
  pg-boss-stop)
    for _ in 1 2 3 4 5; do curl -s -o /dev/null -H 'Content-Type: application/json' -d '{"title":"Sales"}' "http://$api/reports"; done
    sleep 1; compose stop worker
    compose exec -T db psql -h /tmp -U app postgres -c "select state, count(*) from pgboss.job where name = 'reports' group by 1" ;;
  drizzle-begin)
    for _ in $(seq 11); do get; compose pause db; get; compose unpause db; done; sleep 10
    log "after 11 pauses of db: $(get; get)" ;;
esac
compose logs --tail 4 >&2
