#!/bin/bash
# A clerk enters a customer and a product, receives goods, and removes the customer, over JSON-RPC.
set -e; n=s$RANDOM; B=http://127.0.0.1:45210/app/; J='content-type: application/json'
login=$(curl -sf -H "$J" -d '{"id":1,"method":"common.db.login","params":["admin",{"password":"trial-trial"}]}' $B | jq -r '.result | "admin:\(.[0]):\(.[1])"')
A="authorization: Session $(printf %s "$login" | base64 -w0)"
c() { curl -sf -H "$A" -H "$J" -d "{\"id\":1,\"method\":\"model.$1\",\"params\":[$2,{\"company\":1}]}" $B | jq -ce 'if .error then error(tostring) else .result // true end'; }
p=$(c party.party.create "[{\"name\":\"Ada $n\"}]" | jq '.[0]')
c party.contact_mechanism.create "[{\"party\":$p,\"type\":\"email\",\"value\":\"ada@example.invalid\"}]" >/dev/null
c party.party.write "[$p],{\"name\":\"Ada L. $n\"}" >/dev/null
t=$(c product.template.create "[{\"name\":\"Lamp $n\",\"default_uom\":1,\"type\":\"goods\"}]" | jq '.[0]')
v=$(c product.product.create "[{\"template\":$t}]" | jq '.[0]')
from=$(c stock.location.search '[["type","=","lost_found"]],0,1,null' | jq '.[0]')
to=$(c stock.location.search '[["code","=","STO"]],0,1,null' | jq '.[0]')
m=$(c stock.move.create "[{\"product\":$v,\"uom\":1,\"quantity\":5,\"from_location\":$from,\"to_location\":$to,\"company\":1}]" | jq '.[0]')
c stock.move.cancel "[$m]" >/dev/null
c stock.move.delete "[$m]" >/dev/null
c party.party.delete "[$p]" >/dev/null
