# Sourced by each confirm script, which defines `base` and `checks`. Runs both versions unless V is set.
failures=0
dc() { docker compose --progress quiet "$@"; }
get() { curl -sS -m 30 "$base$1"; }
send() { curl -sS -m 30 -X "$1" -H 'Content-Type: application/json' -d "$3" "${@:4}" "$base$2"; }
post() { send POST "$@"; }
await() { for _ in $(seq "${3:-40}"); do get "$1" 2>/dev/null | jq -e "$2" >/dev/null && return; sleep 1; done; return 1; }
# expect NAME ACTUAL OLD_PATTERN NEW_PATTERN
expect() {
  local pattern=$3 result=ok
  [ "$V" = new ] && pattern=$4
  [[ $2 =~ ^($pattern)$ ]] || { result="UNEXPECTED (expected $pattern)"; failures=$((failures + 1)); }
  echo "$V: $1: $2: $result"
}
main() {
  trap 'dc down -v -t 1' EXIT
  for V in ${V:-old new}; do
    export V
    dc up -d --wait && ./smoke && ./smoke || { dc logs --tail 30; exit 1; }
    checks
    dc down -v -t 1
  done
  exit $((failures > 0))
}
