# A browser and a payment provider, made of curl.
. ../smoke.sh 24171
jar=$(mktemp)
get() { curl -fsSL -m 30 -b "$jar" -c "$jar" "$api$1" "${@:2}"; }
# Arguments: the page, its form's action, and the fields. Prints the page after the redirect.
submit() {
  local field fields=(-d "csrf_token=$(get "$1" | grep -oP 'csrf_token" value="\K\w+' | sed -n 1p)")
  for field in "${@:3}"; do fields+=(--data-urlencode "$field"); done
  get "$2" -e "$api$1" "${fields[@]}"
}
login() { submit /login /login email=office@example.test password=trial | expect 'Signed in'; }
# Arguments: the IDs of the event and the enrollment.
pay() {
  local body='{"id":"'$1'","type":"checkout.completed","data":{"enrollment_id":'$2'}}'
  curl -fsS -m 20 -H 'Content-Type: application/json' -d "$body" "$api/webhooks/payments" \
    -H "X-Signature: $(printf %s "$body" | openssl dgst -sha256 -hmac trial -r | cut -d' ' -f1)"
}
