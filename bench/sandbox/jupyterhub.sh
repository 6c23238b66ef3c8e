#!/bin/bash
# An administrator manages a course's users, in 10 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45180/hub/api
c() { curl -sf -H 'Authorization: token trial-trial-trial' -X "$1" "$B/$2" ${3:+-d "$3"}; }
c POST users "{\"usernames\":[\"a$n\",\"b$n\"]}"
c POST groups/$n '{}'
c POST groups/$n/users "{\"users\":[\"a$n\",\"b$n\"]}"
c PUT groups/$n/properties '{"course":"Physics"}'
c PATCH users/a$n '{"admin":true}'
t=$(c POST users/a$n/tokens '{"note":"Grading"}' | jq -r .id)
c GET groups/$n
c DELETE users/a$n/tokens/$t
c DELETE groups/$n/users "{\"users\":[\"b$n\"]}"
c DELETE users/b$n
c DELETE groups/$n
