# A Twirp client, made of curl and jq.
. ../smoke.sh 24182
# Arguments: the method, the request's fields in jq syntax, and a jq filter for the response. Fails on an error or on false.
rpc() {
  curl -fsS -m 30 -H 'Content-Type: application/json' -H 'Authorization: Bearer trial' \
    "$api/twirp/fleet.v1.FleetService/$1" -d "$(jq -nc "{$2}")" | jq -cer "${3:-.}"
}
poll() { for _ in $(seq 30); do rpc "$@" && return; sleep 1; done; return 1; }
request_id() { echo "requestId: \"$(cat /proc/sys/kernel/random/uuid)\""; }
add_vehicle() { rpc CreateVehicle "plate: \"FL-$RANDOM-$RANDOM\"" .id; }
add_driver() { rpc CreateDriver "name: \"Grace\", licence: \"D-$RANDOM-$RANDOM\"" .id; }
