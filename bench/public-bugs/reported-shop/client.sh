# ../smoke.sh with a cookie jar, for the three reported-* projects.
. "$(dirname "$0")/../smoke.sh" "$1"
jar=$(mktemp)
trap 'rm -f "$jar"; ${teardown:-}' EXIT
curl() { command curl -b "$jar" "$@"; }
login() { curl -fsS -m 20 -c "$jar" -H 'Content-Type: application/json' -d "{\"email\":\"$1@example.test\",\"password\":\"trial\"}" "$api/login"; }
