#!/bin/bash
# An editor publishes a post through the REST API, gets a comment and cleans up, in 9 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:41120; jar=$(mktemp); trap 'rm $jar' EXIT
curl -sf -c $jar -b wordpress_test_cookie=1 -d 'log=trial&pwd=trial' $B/wp-login.php
nonce=$(curl -sf -b $jar "$B/wp-admin/admin-ajax.php?action=rest-nonce")
c() { curl -sf -b $jar -H "X-WP-Nonce: $nonce" -H 'content-type: application/json' -X "$1" "$B/index.php?rest_route=/wp/v2/$2" ${3:+-d "$3"}; }
t=$(c POST tags "{\"name\":\"$n\"}" | jq .id)
p=$(c POST posts "{\"title\":\"News $n\",\"content\":\"First draft\",\"tags\":[$t]}" | jq .id)
c PUT posts/$p '{"content":"Second draft","status":"publish"}'
k=$(c POST comments "{\"post\":$p,\"content\":\"Well said, $n\"}" | jq .id)
c GET posts/$p
c PUT users/me "{\"description\":\"Editor $n\"}"
c PUT settings "{\"description\":\"Blog $n\"}"
c DELETE "comments/$k&force=true"
c DELETE "posts/$p&force=true"
c DELETE "tags/$t&force=true"
