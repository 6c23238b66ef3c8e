# An API client that sends the token of the last user to sign up.
. ../smoke.sh 24183
token=
send() {
  curl -fsS -m 30 -X "$1" -H 'Content-Type: application/json' ${token:+-H "Authorization: Bearer $token"} ${3:+-d "$3"} "$api$2"
}
get() { send GET "$1"; }
sign_up() {
  local account="{\"email\":\"$1@example.test\",\"password\":\"trial-password\"}"
  send POST /signup "$account" | expect "$1"
  token=$(send POST /login "$account" | grep -oP '"token":"\K\w+')
}
add_board() { send POST /api/boards "{\"name\":\"$1\",\"budget\":100}" | id; }
add_card() { send POST "/api/boards/$1/cards" "{\"title\":\"$2\",\"cost\":$3}" | id; }
