#!/bin/bash
# OpenStack Keystone 22.0.2: manages a project, a user and a group through the Identity API.
set -euo pipefail; trap 'echo "failed at line $LINENO" >&2' ERR
URL=http://127.0.0.1:24222/v3; n=smoke$RANDOM$RANDOM
api() { curl -fsS -m 60 -X "$1" "$URL$2" -H "X-Auth-Token: $token" -H 'Content-Type: application/json' ${3:+-d "$3"}; }
check() { jq -en "input | $1" >/dev/null; }
token=$(curl -fsS -m 60 -o /dev/null -w '%header{x-subject-token}' $URL/auth/tokens --json '{"auth":{"identity":{"methods":["password"],"password":{"user":{"name":"admin","domain":{"id":"default"},"password":"Trial-pass-42"}}},"scope":{"project":{"name":"admin","domain":{"id":"default"}}}}}')
role=$(api GET '/roles?name=member' | jq -er '.roles[0].id')
project=$(api POST /projects '{"project":{"name":"'$n'","domain_id":"default","tags":["smoke"]}}' | jq -er .project.id)
user=$(api POST /users '{"user":{"name":"'$n'","domain_id":"default","password":"User-pass-42"}}' | jq -er .user.id)
group=$(api POST /groups '{"group":{"name":"'$n'","domain_id":"default"}}' | jq -er .group.id)
api PUT /groups/$group/users/$user
api PUT /projects/$project/groups/$group/roles/$role
api GET /users/$user/projects | check '.projects | length == 1'
api PATCH /users/$user '{"user":{"email":"'$n'@example.test","enabled":false}}' | check '.user.enabled == false'
api DELETE /groups/$group
api DELETE /users/$user
api DELETE /projects/$project
api GET "/projects?name=$n" | check '.projects == []'
curl -fsS -m 60 -X DELETE $URL/auth/tokens -H "X-Auth-Token: $token" -H "X-Subject-Token: $token"
echo ok
