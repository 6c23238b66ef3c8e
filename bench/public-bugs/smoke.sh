# Sourced by each smoke test, with the default port of its API.
set -euo pipefail
api=http://127.0.0.1:${PORT:-$1}
get() { curl -fsS -m 20 "$api$1"; }
send() { curl -fsS -m 20 -X "$1" -H 'Content-Type: application/json' -d "${3:-{\}}" "$api$2"; }
id() { grep -oP '"id": ?"?\K[^",}]*' | sed -n 1p; }
expect() { grep "$1" >/dev/null; }
eventually() { for _ in $(seq 30); do get "$1" | expect "$2" && return; sleep 1; done; return 1; }
for _ in $(seq 90); do curl -fs -m 5 -o /dev/null "$api/health" && break; sleep 1; done
