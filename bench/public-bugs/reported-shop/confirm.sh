# Sourced by each reported-*/confirm, with its port. Starts the project and removes it on exit. Without V, runs both.
set -euo pipefail
if [ -z "${V:-}" ]; then V=old "$0"; V=new exec "$0"; fi
compose() { docker compose --progress quiet -f "$(dirname "$0")/compose.yaml" "$@"; }
teardown='compose down -v -t 1'
trap '$teardown' EXIT
compose up -d --wait
. "$(dirname "$0")/../reported-shop/client.sh" "$1"
exec 3>&1 >/dev/null
sql() { compose exec -T db sh -c '/usr/lib/postgresql/*/bin/psql -h 127.0.0.1 -U app postgres -qAtc "$0"' "$1"; }
# Delays writes to a table, so that the next requests overlap.
hold() {
  sql "begin; lock $1 in share mode; select pg_sleep(4); commit" &
  for _ in $(seq 20); do sql "select count(*) from pg_stat_activity where wait_event = 'PgSleep'" | expect 1 && return; done
}
attempt() { send "$@" 2>/dev/null || true; }
# Arguments: label, observed value, expected on old, expected on new.
check() {
  echo "$V $1: $2" >&3
  if [ "$V" = old ]; then [ "$2" = "$3" ]; else [ "$2" = "$4" ]; fi
}
login ada
