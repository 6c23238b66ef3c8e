#!/bin/bash
# A team plans an issue, works on it and cleans up, in 10 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:43210
c() { curl -sf -u admin:trial-trial -H 'content-type: application/json' -X "$1" "$B/$2.json" ${3:+-d "$3"}; }
v=$(c POST projects/demo/versions "{\"version\":{\"name\":\"$n\"}}" | jq .version.id)
a=$(c POST issues "{\"issue\":{\"project_id\":\"demo\",\"subject\":\"Checkout\",\"fixed_version_id\":$v}}" | jq .issue.id)
b=$(c POST issues "{\"issue\":{\"project_id\":\"demo\",\"subject\":\"Payment\",\"parent_issue_id\":$a}}" | jq .issue.id)
c PUT issues/$b '{"issue":{"done_ratio":50,"notes":"Half done"}}'
c POST issues/$a/watchers '{"user_id":1}'
t=$(c POST time_entries "{\"time_entry\":{\"issue_id\":$b,\"hours\":2,\"activity_id\":9}}" | jq .time_entry.id)
c PUT projects/demo/wiki/$n '{"wiki_page":{"text":"Plan"}}'
c GET issues/$a
c DELETE time_entries/$t
c DELETE issues/$a
c DELETE versions/$v
