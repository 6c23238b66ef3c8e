#!/bin/bash
# ApostropheCMS 4.32.2: draft, edit, publish and delete an article, upload a file and arrange pages through the REST API.
set -euo pipefail
url=http://127.0.0.1:24202/api/v1; n=$(date +%s)$RANDOM
trap 'echo "FAILED at line $LINENO" >&2' ERR
c() { curl -fsS -m 30 "$@"; }
api() { c -X "$1" "$url/$2" -H "Authorization: Bearer $token" ${3:+--json "$3"}; }
check() { jq -e "$1" >/dev/null; }

token=$(c $url/@apostrophecms/login/login --json '{"username":"admin","password":"trial-trial"}' | jq -er .token)
topic=$(api POST topic '{"title":"Baking '$n'"}' | jq -er .aposDocId)
article=$(api POST 'article?aposMode=draft' '{"title":"Rye bread '$n'","summary":"Keeps for a week.","_topics":[{"_id":"'$topic':en:draft"}]}' | jq -er .aposDocId)
api PATCH article/$article:en:draft '{"summary":"Keeps for two weeks."}' >/dev/null
api POST article/$article:en:draft/publish '{}' >/dev/null
c $url/article/$article:en:published | check '.summary == "Keeps for two weeks."'
api GET article/$article:en:draft | check '._topics | length == 1'

attachment=$(echo "Rye flour, water, salt. $n" | c $url/@apostrophecms/attachment/upload -H "Authorization: Bearer $token" -F 'file=@-;filename=recipe.txt;type=text/plain')
api POST @apostrophecms/file '{"title":"Recipe '$n'","attachment":'"$attachment"'}' | check ._id

page=$(api POST '@apostrophecms/page?aposMode=draft' '{"title":"About '$n'","slug":"/about-'$n'","type":"default-page","_targetId":"_home","_position":"lastChild"}' | jq -er .aposDocId)
api PATCH @apostrophecms/page/$page:en:draft '{"_targetId":"_home","_position":"firstChild"}' >/dev/null
api POST @apostrophecms/page/$page:en:draft/publish '{}' >/dev/null
api GET @apostrophecms/page/$page:en:published | check '.title == "About '$n'"'

api POST article/$article:en:published/unpublish '{}' >/dev/null
api DELETE article/$article:en:draft >/dev/null
api GET 'article?aposMode=draft' | check 'all(.results[]; .aposDocId != "'$article'")'
echo ok
