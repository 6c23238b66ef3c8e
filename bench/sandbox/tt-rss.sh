#!/bin/bash
# Tiny Tiny RSS 21 (git 2021-02-04): subscribe, wait for the updater, then star, annotate and publish articles through the API.
set -Eeuo pipefail
url=http://127.0.0.1:24214; n=$(date +%s)$RANDOM; t=$(mktemp -d)
trap 'rm -rf "$t"' EXIT
trap 'echo "FAILED at line $LINENO ${BASH_LINENO[*]}" >&2' ERR
get() { jq -er ".content | $1" $t/body; }
check() { get "$1" >/dev/null; }
api() { curl -fsS -m 60 -o $t/body $url/api/ --json "$(jq -nc "{op: \"$1\", ${sid:+sid: \"$sid\",} $2}")"; jq -e '.status == 0' $t/body >/dev/null || { cat $t/body >&2; false; }; }
c() { local path=$1; shift; curl -fsSL -m 60 -b $t/jar -c $t/jar -o $t/page "$url/$path" "$@"; }
ui() { c backend.php -d "op=$1&method=$2&$3&csrf_token=$token"; }

c public.php -d op=login -d login=admin -d password=password
c index.php; token=$(grep -oP '__csrf_token = "\K[^"]+' $t/page)
api login 'user: "admin", password: "password"'; sid=$(get .session_id)
ui pref-labels add caption=Later$n
api getLabels 'article_id: 0'; label=$(get ".[] | select(.caption == \"Later$n\").id")
api subscribeToFeed "feed_url: \"http://feeds/$n.xml\", category_id: 0"; feed=$(get .status.feed_id)
for _ in {1..60}; do api getHeadlines "feed_id: $feed"; check 'length == 3' && break; sleep 1; done
check 'length == 3'; a=$(get '.[0].id')
api updateArticle "article_ids: \"$a\", field: 0, mode: 2"; check '.updated == 1'
api updateArticle "article_ids: \"$a\", field: 3, mode: 0, data: \"Good read\""
api setArticleLabel "article_ids: \"$a\", label_id: $label, assign: true"
ui article setArticleTags "id=$a&tags_str=linux,storage"; grep -q storage $t/page
api catchupFeed "feed_id: $feed"
api getArticle "article_id: \"$a\""; check '.[0] | .marked and (.unread | not) and .note == "Good read" and (.labels | length == 1)'
api shareToPublished "title: \"Link $n\", url: \"http://feeds/link/$n\", content: \"Shared.\""
api getHeadlines 'feed_id: -2'; check "any(.title == \"Link $n\")"
api unsubscribeFeed "feed_id: $feed"
echo ok
