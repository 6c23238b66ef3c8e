#!/bin/bash
# Zabbix 6.0.14: monitor a host through the JSON-RPC API, wait for the server to raise a problem, acknowledge it, clean up.
set -euo pipefail
url=http://127.0.0.1:24203/api_jsonrpc.php; n=$(date +%s)$RANDOM; auth=null
trap 'echo "FAILED at line $LINENO" >&2' ERR
rpc() {
  curl -fsS -m 30 $url -H 'Content-Type: application/json-rpc' -d '{"jsonrpc":"2.0","id":1,"auth":'"$auth"',"method":"'"$1"'","params":'"$2"'}' |
    jq -cen 'input | if .error then error(.error | tostring) else .result end'
}
create() { rpc "$1.create" "$2" | jq -e '.[][0]'; }
check() { jq -e "$1" >/dev/null; }

auth=$(rpc user.login '{"username":"Admin","password":"zabbix"}')
group=$(create hostgroup '{"name":"Shops '$n'"}')
host=$(create host '{"host":"shop-'$n'","groups":[{"groupid":'$group'}],"tags":[{"tag":"env","value":"staging"}]}')
create usermacro '{"hostid":'$host',"macro":"{$QUEUE_MAX}","value":"10"}' >/dev/null
item=$(create item '{"hostid":'$host',"name":"Queue length","key_":"queue.length","type":15,"value_type":3,"params":"42","delay":"2s"}')
trigger=$(create trigger '{"description":"Long queue '$n'","expression":"last(/shop-'$n'/queue.length)>{$QUEUE_MAX}","priority":3}')
rpc host.update '{"hostid":'$host',"description":"Front shop","tags":[{"tag":"env","value":"production"}]}' >/dev/null
rpc host.get '{"hostids":'$host',"selectTags":"extend"}' | check '.[0].tags[0].value == "production"'

for _ in {1..40}; do
  event=$(rpc problem.get '{"objectids":'$trigger'}' | jq '.[0].eventid')
  [ "$event" = null ] || break
  sleep 1
done
[ "$event" != null ]
rpc history.get '{"itemids":'$item',"limit":1}' | check '.[0].value == "42"'
rpc event.acknowledge '{"eventids":'$event',"action":6,"message":"Looking into it '$n'"}' >/dev/null
rpc problem.get '{"eventids":'$event'}' | check '.[0].acknowledged == "1"'

start=$(($(date +%s) + 3600))
maintenance=$(create maintenance '{"name":"Upgrade '$n'","active_since":'$start',"active_till":'$((start + 7200))',"hosts":[{"hostid":'$host'}],"timeperiods":[{"start_date":'$start',"period":3600}]}')
rpc maintenance.delete "[$maintenance]" >/dev/null
rpc host.delete "[$host]" >/dev/null
rpc hostgroup.delete "[$group]" >/dev/null
rpc host.get '{"hostids":'$host'}' | check 'length == 0'
echo ok
