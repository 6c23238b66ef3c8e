#!/bin/bash
# OpenStack Placement 8.0 on MariaDB: a provider with its inventory, traits and aggregates, and an allocation.
set -e
B=http://127.0.0.1:45201; R=$(openssl rand -hex 4); U=${R^^}; uuid() { cat /proc/sys/kernel/random/uuid; }
api() { m=$1 p=$2; shift 2; echo "$m $p" >&2; curl -sS --fail-with-body -X $m "$B$p" -H 'X-Auth-Token: admin' -H 'OpenStack-API-Version: placement 1.39' "$@"; }
RP=$(api POST /resource_providers --json '{"name":"compute-'$R'"}' | jq -er .uuid); VM=$(uuid)
api PUT /resource_providers/$RP --json '{"name":"host-'$R'"}' >/dev/null
api PUT /resource_providers/$RP/inventories --json '{"resource_provider_generation":0,"inventories":{"VCPU":{"total":4},"MEMORY_MB":{"total":4096}}}' >/dev/null
api PUT /traits/CUSTOM_FAST_$U
api PUT /resource_providers/$RP/traits --json '{"resource_provider_generation":1,"traits":["CUSTOM_FAST_'$U'"]}' >/dev/null
api PUT /resource_providers/$RP/aggregates --json '{"resource_provider_generation":2,"aggregates":["'$(uuid)'"]}' >/dev/null
api PUT /allocations/$VM --json '{"allocations":{"'$RP'":{"resources":{"VCPU":3,"MEMORY_MB":1024}}},"consumer_generation":null,"consumer_type":"INSTANCE","project_id":"'$(uuid)'","user_id":"'$(uuid)'"}'
api GET /resource_providers/$RP/usages | jq -e '.usages.VCPU == 3'
api DELETE /allocations/$VM
api DELETE /resource_providers/$RP
api DELETE /traits/CUSTOM_FAST_$U
