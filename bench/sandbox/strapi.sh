#!/bin/bash
# An editor's article, from its draft to its deletion, in 11 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45160; t=
c() { curl -sf ${t:+-H "Authorization: Bearer $t"} -H 'content-type: application/json' -X "$1" "$B/$2" ${3:+-d "$3"}; }
until curl -sf $B/_health; do sleep 1; done
c POST api/auth/local/register "{\"username\":\"$n\",\"email\":\"$n@example.org\",\"password\":\"trial-trial\"}" >/dev/null
t=$(c POST admin/login '{"email":"ada@example.org","password":"Trial-trial1"}' | jq -r .data.token)
C=content-manager/collection-types; A=$C/api::article.article
k=$(c POST $C/api::category.category "{\"name\":\"$n\"}" | jq -r .data.documentId)
a=$(c POST $A "{\"title\":\"Hello\",\"slug\":\"$n\",\"category\":{\"connect\":[{\"documentId\":\"$k\"}]},\"seo\":{\"description\":\"A greeting\"}}" | jq -r .data.documentId)
c PUT $A/$a '{"title":"Hello, world"}'
c POST $A/$a/actions/publish '{}'
c GET $A/$a
c POST $A/$a/actions/unpublish '{}'
f=$(c POST upload/folders "{\"name\":\"$n\"}" | jq .data.id)
c PUT upload/folders/$f "{\"name\":\"$n-old\"}"
c POST admin/api-tokens "{\"name\":\"$n\",\"type\":\"read-only\",\"lifespan\":null}" >/dev/null
c DELETE $A/$a
c DELETE $C/api::category.category/$k
