#!/bin/bash
# Ghost 5.130.2: write, publish and delete posts, and manage members, through the Admin API.
set -Eeuo pipefail
url=http://127.0.0.1:24213; n=$(date +%s)$RANDOM; t=$(mktemp -d)
trap 'rm -rf "$t"' EXIT
trap 'echo "FAILED at line $LINENO ${BASH_LINENO[*]}" >&2' ERR
api() { curl -fsS -m 60 -b $t/jar -c $t/jar -H "Origin: $url" -o $t/body -X $1 "$url/ghost/api/admin/$2" ${3:+--json "$3"}; }
get() { jq -er "$1" $t/body; }
doc() { jq -n --arg text "$1" '{root: {type: "root", version: 1, children: [{type: "paragraph", version: 1, children: [{type: "text", version: 1, format: 0, mode: "normal", $text}]}]}} | tojson'; }
check() { get "$1" >/dev/null; }

api POST session/ '{"username":"admin@example.test","password":"Trial-pass-42"}'
api POST tags/ '{"tags":[{"name":"Releases '$n'"}]}'; tag=$(get '.tags[0].id')
api POST posts/ '{"posts":[{"title":"Launch '$n'","lexical":'"$(doc 'Draft.')"',"tags":[{"id":"'$tag'"}]}]}'; post=$(get '.posts[0].id')
api PUT "posts/$post/?save_revision=true" '{"posts":[{"lexical":'"$(doc 'We are live.')"',"updated_at":"'$(get '.posts[0].updated_at')'"}]}'
api PUT posts/$post/ '{"posts":[{"status":"published","updated_at":"'$(get '.posts[0].updated_at')'"}]}'; check '.posts[0].status == "published"'
api GET "posts/$post/?formats=html"; check '.posts[0].html | contains("We are live")'
api POST posts/$post/copy/; copy=$(get '.posts[0].id')
api POST tiers/ '{"tiers":[{"name":"Gold '$n'","currency":"usd","monthly_price":500,"yearly_price":5000,"benefits":["Archive"]}]}'; check '.tiers[0].id'
api POST members/ '{"members":[{"name":"Ann","email":"ann'$n'@example.test","labels":[{"name":"Early '$n'"}]}]}'; member=$(get '.members[0].id')
api PUT members/$member/ '{"members":[{"name":"Ann Smith","newsletters":[]}]}'
api GET members/$member/; check '.members[0] | .name == "Ann Smith" and .newsletters == []'
api DELETE posts/$copy/
api DELETE members/$member/
curl -fsS -m 60 -o $t/page $url/launch-$n/; grep -q 'We are live' $t/page
echo ok
