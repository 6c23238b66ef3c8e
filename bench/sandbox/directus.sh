#!/bin/bash
# An editor's day, in 11 writes. It needs a collection `articles` with a `title`, and an administrator with the static token below.
set -e; n=$RANDOM; B=http://127.0.0.1:43230
c() { curl -sf --oauth2-bearer trial-token -X "$1" "$B/$2" ${3:+--json "$3"}; }
a=$(c POST items/articles '{"title":"Harbour"}' | jq .data.id)
c PATCH items/articles/$a '{"title":"The harbour"}' >/dev/null
k=$(c POST comments "{\"collection\":\"articles\",\"item\":\"$a\",\"comment\":\"needs a photo\"}" | jq -r .data.id)
f=$(c POST folders "{\"name\":\"photos-$n\"}" | jq -r .data.id)
i=$(echo pier | curl -sf --oauth2-bearer trial-token -F folder=$f -F 'file=@-;filename=pier.txt;type=text/plain' $B/files | jq -r .data.id)
u=$(c POST users "{\"email\":\"ada$n@example.com\",\"first_name\":\"Ada\"}" | jq -r .data.id)
c PATCH users/$u '{"last_name":"Lovelace"}' >/dev/null
c GET 'items/articles?limit=5' >/dev/null
c DELETE comments/$k
c DELETE files/$i
c DELETE users/$u
c DELETE items/articles/$a
