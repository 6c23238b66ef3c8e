#!/bin/bash
# A flow, its deployment and one run, in 12 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45180/api
c() { curl -sf -H 'content-type: application/json' -X "$1" "$B/$2" ${3:+-d "$3"}; }
until curl -sf $B/health >/dev/null; do sleep 1; done
f=$(c POST flows/ "{\"name\":\"$n\"}" | jq -r .id)
c POST work_pools/ "{\"name\":\"$n\",\"type\":\"process\"}"
d=$(c POST deployments/ "{\"name\":\"nightly\",\"flow_id\":\"$f\",\"work_pool_name\":\"$n\",\"enforce_parameter_schema\":false}" | jq -r .id)
r=$(c POST deployments/$d/create_flow_run '{"name":"first"}' | jq -r .id)
c POST flow_runs/$r/set_state '{"state":{"type":"RUNNING"}}'
c POST artifacts/ "{\"key\":\"$n\",\"type\":\"markdown\",\"data\":\"Done\",\"flow_run_id\":\"$r\"}"
c POST flow_runs/$r/set_state '{"state":{"type":"COMPLETED"}}'
c GET flow_runs/$r
v=$(c POST variables/ "{\"name\":\"$n\",\"value\":\"1\"}" | jq -r .id)
c PATCH variables/$v '{"value":"2"}'
c PATCH deployments/$d '{"description":"Runs at night"}'
c DELETE flow_runs/$r
c DELETE deployments/$d
