#!/bin/bash
# Two users, a post, a comment and a role, in 12 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45170/parse; t=
c() { curl -sf -H 'X-Parse-Application-Id: trial' ${t:+-H "X-Parse-Session-Token: $t"} -H 'content-type: application/json' -X "$1" "$B/$2" ${3:+-d "$3"}; }
until curl -sf $B/health | grep -q ok; do sleep 1; done
r=$(c POST users "{\"username\":\"$n\",\"password\":\"trial-trial\",\"email\":\"$n@example.invalid\"}")
u=$(jq -r .objectId <<<"$r"); t=$(jq -r .sessionToken <<<"$r")
user="{\"__type\":\"Pointer\",\"className\":\"_User\",\"objectId\":\"$u\"}"
p=$(c POST classes/Post "{\"title\":\"Hello\",\"likes\":0,\"tags\":[],\"author\":$user}" | jq -r .objectId)
c PUT classes/Post/$p '{"title":"Hello, world"}'
c PUT classes/Post/$p '{"likes":{"__op":"Increment","amount":1}}'
c PUT classes/Post/$p '{"tags":{"__op":"AddUnique","objects":["news"]}}'
c PUT classes/Post/$p "{\"readers\":{\"__op\":\"AddRelation\",\"objects\":[$user]}}"
k=$(c POST classes/Comment "{\"text\":\"First\",\"post\":{\"__type\":\"Pointer\",\"className\":\"Post\",\"objectId\":\"$p\"}}" | jq -r .objectId)
c GET classes/Post/$p
c POST roles "{\"name\":\"$n\",\"ACL\":{\"*\":{\"read\":true}},\"users\":{\"__op\":\"AddRelation\",\"objects\":[$user]}}"
c POST installations "{\"deviceType\":\"android\",\"installationId\":\"$(cat /proc/sys/kernel/random/uuid)\",\"channels\":[\"news\"]}"
c PUT users/$u '{"phone":"555-0100"}'
c DELETE classes/Comment/$k
c DELETE classes/Post/$p
