#!/bin/bash
# An administrator sets up a project and its team, and removes them, in 12 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45170/v3; J='content-type: application/json'
login='{"auth":{"identity":{"methods":["password"],"password":{"user":{"name":"admin","domain":{"id":"default"},"password":"trial-trial"}}},"scope":{"system":{"all":true}}}}'
t=$(curl -sf -o /dev/null -w '%header{x-subject-token}' -H "$J" -d "$login" $B/auth/tokens)
c() { curl -sf -H "X-Auth-Token: $t" -H "$J" -X "$1" "$B/$2" ${3:+-d "$3"}; }
p=$(c POST projects "{\"project\":{\"name\":\"$n\",\"domain_id\":\"default\"}}" | jq -r .project.id)
u=$(c POST users "{\"user\":{\"name\":\"$n\",\"domain_id\":\"default\",\"password\":\"secret-secret\"}}" | jq -r .user.id)
g=$(c POST groups "{\"group\":{\"name\":\"$n\",\"domain_id\":\"default\"}}" | jq -r .group.id)
r=$(c POST roles "{\"role\":{\"name\":\"$n\"}}" | jq -r .role.id)
c PUT groups/$g/users/$u
c PUT projects/$p/groups/$g/roles/$r
c PUT projects/$p/tags/shop
c PATCH users/$u '{"user":{"email":"ada@example.invalid"}}'
c GET users/$u/projects
c DELETE roles/$r
c DELETE groups/$g
c DELETE users/$u
c DELETE projects/$p
