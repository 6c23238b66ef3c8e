#!/bin/bash
# PowerDNS Authoritative Server 4.7.3: manages a zone through the HTTP API.
set -euo pipefail; trap 'echo "failed at line $LINENO" >&2' ERR
URL=http://127.0.0.1:24223/api/v1/servers/localhost; n=smoke$RANDOM$RANDOM; z=$n.test.
api() { curl -fsS -m 60 -X "$1" "$URL$2" -H 'X-API-Key: trial-api-key' -H 'Content-Type: application/json' ${3:+-d "$3"}; }
check() { jq -en "input | $1" >/dev/null; }
api POST /zones '{"name":"'$z'","kind":"Native","nameservers":["ns1.example.test.","ns2.example.test."]}' | check '.rrsets | length == 2'
api PATCH /zones/$z '{"rrsets":[{"name":"www.'$z'","type":"A","ttl":300,"changetype":"REPLACE","records":[{"content":"127.0.0.1"}],"comments":[{"content":"web server","account":"ops"}]}]}'
api PUT /zones/$z '{"account":"ops","soa_edit":"INCEPTION-INCREMENT"}'
api GET /zones/$z | check '.account == "ops" and any(.rrsets[]; .type == "A")'
api POST /zones/$z/metadata '{"kind":"X-OWNER","metadata":["ops","web"]}' | check '.metadata | length == 2'
key=$(api POST /zones/$z/cryptokeys '{"keytype":"csk","active":true}' | jq -er .id)
tsig=$(api POST /tsigkeys '{"name":"'$n'","algorithm":"hmac-sha256"}' | jq -er .id)
api GET /zones/$z | check .dnssec
api DELETE /zones/$z/cryptokeys/$key
api DELETE /tsigkeys/$tsig
api DELETE /zones/$z
api GET "/zones?zone=$z" | check 'length == 0'
echo ok
