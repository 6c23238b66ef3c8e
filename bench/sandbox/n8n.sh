#!/bin/bash
# The owner builds a workflow, runs it and cleans up, in 11 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45190; jar=$(mktemp); trap 'rm $jar' EXIT
c() { curl -sf -b $jar -c $jar -H 'content-type: application/json' -X "$1" "$B/$2" ${3:+-d "$3"}; }
c POST rest/login '{"emailOrLdapLoginId":"trial@example.invalid","password":"Trial-trial1"}'
t=$(c POST rest/tags "{\"name\":\"$n\"}" | jq -r .data.id)
k=$(c POST rest/credentials '{"name":"Shop","type":"httpBasicAuth","data":{"user":"ada","password":"secret"}}' | jq -r .data.id)
hook="{\"id\":\"1\",\"name\":\"Hook\",\"type\":\"n8n-nodes-base.webhook\",\"typeVersion\":2,\"position\":[0,0],\"webhookId\":\"$n\",\"parameters\":{\"httpMethod\":\"POST\",\"path\":\"$n\"}}"
w=$(c POST rest/workflows "{\"name\":\"Orders\",\"active\":false,\"nodes\":[$hook],\"connections\":{},\"tags\":[\"$t\"]}" | jq -r .data.id)
c PATCH rest/workflows/$w '{"name":"New orders"}'
c PATCH rest/workflows/$w '{"active":true}'
c POST webhook/$n '{"item":"Lamp"}'
c GET rest/workflows/$w
c PATCH rest/tags/$t "{\"name\":\"$n shop\"}"
c POST rest/workflows/$w/archive
c DELETE rest/workflows/$w
c DELETE rest/credentials/$k
c DELETE rest/tags/$t
