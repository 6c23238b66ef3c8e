# A JSON-RPC client, made of curl and jq.
. ../smoke.sh 24172
# Arguments: the bearer token, the method, its parameters, and a jq filter for the result. Fails on an error or on false.
rpc() {
  curl -fsS -m 30 -H 'Content-Type: application/json' ${1:+-H "Authorization: Bearer $1"} "$api/rpc" \
    -d '{"jsonrpc":"2.0","id":1,"method":"'"$2"'","params":'"$3"'}' |
    jq -cer "if .error then error(.error.message) else .result | ${4:-.} end"
}
login() { rpc '' auth.login '{"email":"ada@example.test","password":"trial"}' .token; }
register() { rpc '' visitors.register '{"name":"'"$1"'"}' .token; }
