#!/bin/bash
# A reader subscribes, reads and cleans up, in 11 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45160/v1
c() { curl -sf -u trial:trial-trial -H 'content-type: application/json' -X "$1" "$B/$2" ${3:+-d "$3"}; }
k=$(c POST categories "{\"title\":\"$n\"}" | jq .id)
f=$(c POST feeds "{\"feed_url\":\"http://blog:8000/feed.xml?$n\",\"category_id\":$k}" | jq .feed_id)
e=$(c GET feeds/$f/entries | jq '.entries[0].id')
c PUT entries "{\"entry_ids\":[$e],\"status\":\"read\"}"
c PUT entries/$e/bookmark
c PUT feeds/$f '{"title":"My blog"}'
c PUT categories/$k "{\"title\":\"$n news\"}"
c PUT feeds/$f/mark-all-as-read
u=$(c POST users "{\"username\":\"$n\",\"password\":\"secret-secret\"}" | jq .id)
c DELETE users/$u
c DELETE feeds/$f
c DELETE categories/$k
