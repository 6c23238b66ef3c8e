# Shared by smoke and confirm.
base=http://127.0.0.1:27464
jar=$(mktemp)
# call METHOD PATH [BODY [CURL OPTIONS]]
call() { curl -fsS -m 30 -b "$jar" -c "$jar" -X "$1" ${3:+-H 'Content-Type: application/json' -d "$3"} "${@:4}" "$base$2"; }
account() {
  local body='{"email":"'$1'","password":"correct-horse"}'
  call POST /auth/sign-up "$body" >/dev/null && call POST /auth/sign-in "$body" >/dev/null
}
webhook() {
  local body='{"id":"'$1'","trackingCode":"'$2'","status":"'$3'","occurredAt":"'$(date -u +%FT%T.%3NZ)'"}'
  curl -fsS -m 30 -H 'Content-Type: application/json' -d "$body" \
    -H "X-Signature: $(printf %s "$body" | openssl dgst -sha256 -hmac trial -r | cut -d' ' -f1)" $base/webhooks/carrier
}
