#!/bin/bash
# OpenStack Barbican 15.0 on MariaDB, with RabbitMQ and its worker.
set -e
B=http://127.0.0.1:45202/v1; R=$(openssl rand -hex 4)
api() { m=$1 p=$2; shift 2; echo "$m $p" >&2; curl -sS --fail-with-body -X $m "$B$p" -H 'X-Project-Id: demo' "$@"; }
S=$(api POST /secrets --json '{"name":"db-password-'$R'"}' | jq -er .secret_ref); S=${S##*/}
api PUT /secrets/$S -H 'Content-Type: text/plain' -d "hunter2-$R"
api PUT /secrets/$S/metadata --json '{"metadata":{"env":"prod","owner":"team-'$R'"}}' >/dev/null
api PUT /secrets/$S/acl --json '{"read":{"users":["bob-'$R'"],"project-access":true}}' >/dev/null
C=$(api POST /containers --json '{"type":"generic","name":"bundle-'$R'"}' | jq -er .container_ref); C=${C##*/}
api POST /containers/$C/secrets --json '{"name":"password","secret_ref":"'$B/secrets/$S'"}' >/dev/null
api POST /containers/$C/consumers --json '{"name":"lb-'$R'","URL":"https://lb.example/'$R'"}' >/dev/null
O=$(api POST /orders --json '{"type":"key","meta":{"name":"key-'$R'","algorithm":"aes","bit_length":256,"mode":"cbc","payload_content_type":"application/octet-stream"}}' | jq -er .order_ref); O=${O##*/}
for i in $(seq 30); do st=$(api GET /orders/$O | jq -r .status); [ $st = ACTIVE ] && break; sleep .5; done; [ $st = ACTIVE ]
api DELETE /containers/$C
api DELETE /secrets/$S
