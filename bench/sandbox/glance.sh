#!/bin/bash
# OpenStack Glance 25.1 without Keystone: upload, edit, tag, share and delete an image.
set -e
B=http://127.0.0.1:45102/v2; R=$(openssl rand -hex 4); GUEST=$(openssl rand -hex 16)
api() { m=$1 p=$2; shift 2; echo "$m $p" >&2; curl -sS --fail-with-body -X $m "$B$p" -H 'X-Identity-Status: Confirmed' -H 'X-User-Id: alice' -H "X-Project-Id: ${PROJECT:-demo}" -H "X-Tenant-Id: ${PROJECT:-demo}" -H 'X-Roles: admin,member,reader' "$@"; }
ID=$(api POST /images --json '{"name":"cirros-'$R'","disk_format":"raw","container_format":"bare","visibility":"shared","tags":["base"],"os_distro":"cirros"}' | jq -er .id)
api PUT /images/$ID/file -H 'Content-Type: application/octet-stream' --data-binary "disk contents $R"
api PATCH /images/$ID -H 'Content-Type: application/openstack-images-v2.1-json-patch' -d '[{"op":"replace","path":"/name","value":"renamed-'$R'"},{"op":"add","path":"/os_version","value":"0.6"}]' >/dev/null
api PUT /images/$ID/tags/release-$R
api POST /images/$ID/members --json '{"member":"'$GUEST'"}' >/dev/null
PROJECT=$GUEST api PUT /images/$ID/members/$GUEST --json '{"status":"accepted"}' >/dev/null
api GET /images/$ID | jq -e '.status == "active"'
api POST /metadefs/namespaces --json '{"namespace":"Smoke::'$R'","display_name":"Smoke","properties":{"cpu":{"title":"CPU","type":"string"}},"tags":[{"name":"fast"}]}' >/dev/null
api DELETE /metadefs/namespaces/Smoke::$R
api DELETE /images/$ID/members/$GUEST
api DELETE /images/$ID
