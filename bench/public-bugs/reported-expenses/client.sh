# Shared by smoke and confirm.
base=http://127.0.0.1:27462
# call TOKEN METHOD PATH [BODY]
call() { curl -fsS -m 30 -X "$2" -H "Authorization: Bearer $1" ${4:+-H 'Content-Type: application/json' -d "$4"} "$base$3"; }
open() { curl -fsS -m 30 -H 'Content-Type: application/json' -d "$2" "${@:3}" "$base$1"; }
account() {
  local body='{"email":"'$1'","password":"correct-horse"}'
  open /register "$body" >/dev/null && open /login "$body" | jq -er .token
}
webhook() {
  local body='{"id":"'$1'","type":"subscription.'$2'","data":{"id":"'$3'","status":"'$4'"}}'
  open /webhooks/billing "$body" -H "X-Signature: $(printf %s "$body" | openssl dgst -sha256 -hmac trial -r | cut -d' ' -f1)"
}
