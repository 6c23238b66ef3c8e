#!/bin/bash
# Airflow 3.1 without a scheduler: variables, a connection, a pool, and a run of the DAG `etl`.
set -e
B=http://127.0.0.1:45101; R=$RANDOM$RANDOM
T=$(curl -fsS $B/auth/token --json '{"username":"admin","password":"trial-admin"}' | jq -er .access_token)
api() { echo "$1 $2"; curl -fsS -o /dev/null -X $1 "$B/api/v2$2" -H "Authorization: Bearer $T" ${3:+--json "$3"}; }
api POST /variables '{"key":"bucket_'$R'","value":"s3-one","description":"smoke"}'
api PATCH /variables/bucket_$R '{"key":"bucket_'$R'","value":"s3-two"}'
api POST /connections '{"connection_id":"warehouse_'$R'","conn_type":"postgres","host":"warehouse","login":"etl","password":"x"}'
api POST /pools '{"name":"pool_'$R'","slots":3}'
api PATCH /dags/etl '{"is_paused":false}'
api POST /dags/etl/dagRuns '{"dag_run_id":"smoke_'$R'","logical_date":null,"conf":{"n":1}}'
api PATCH /dags/etl/dagRuns/smoke_$R '{"state":"failed","note":"stopped by smoke test"}'
api GET /dags/etl/dagRuns/smoke_$R
api DELETE /dags/etl/dagRuns/smoke_$R
api DELETE /variables/bucket_$R
api DELETE /pools/pool_$R
