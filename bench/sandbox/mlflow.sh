#!/bin/bash
# An experiment, a run and a registered model, in 13 writes.
set -e; n=s$RANDOM; B=http://127.0.0.1:45150/api/2.0/mlflow
c() { curl -sf -H 'content-type: application/json' -X "$1" "$B/$2" ${3:+-d "$3"}; }
until curl -sf http://127.0.0.1:45150/health >/dev/null; do sleep 1; done
e=$(c POST experiments/create "{\"name\":\"$n\"}" | jq -r .experiment_id)
r=$(c POST runs/create "{\"experiment_id\":\"$e\",\"run_name\":\"first\",\"start_time\":1798600000000}" | jq -r .run.info.run_id)
c POST runs/log-parameter "{\"run_id\":\"$r\",\"key\":\"rate\",\"value\":\"0.1\"}"
c POST runs/log-metric "{\"run_id\":\"$r\",\"key\":\"loss\",\"value\":0.5,\"timestamp\":1798600001000,\"step\":1}"
c POST runs/log-batch "{\"run_id\":\"$r\",\"metrics\":[{\"key\":\"loss\",\"value\":0.3,\"timestamp\":1798600002000,\"step\":2}],\"params\":[{\"key\":\"depth\",\"value\":\"3\"}],\"tags\":[{\"key\":\"team\",\"value\":\"search\"}]}"
c POST runs/update "{\"run_id\":\"$r\",\"status\":\"FINISHED\",\"end_time\":1798600003000}"
c GET "runs/get?run_id=$r"
c POST registered-models/create "{\"name\":\"$n\"}"
c POST model-versions/create "{\"name\":\"$n\",\"source\":\"runs:/$r/model\",\"run_id\":\"$r\"}"
c POST registered-models/alias "{\"name\":\"$n\",\"alias\":\"champion\",\"version\":\"1\"}"
c POST model-versions/transition-stage "{\"name\":\"$n\",\"version\":\"1\",\"stage\":\"Production\",\"archive_existing_versions\":true}"
c DELETE model-versions/delete "{\"name\":\"$n\",\"version\":\"1\"}"
c POST runs/delete "{\"run_id\":\"$r\"}"
c POST experiments/delete "{\"experiment_id\":\"$e\"}"
