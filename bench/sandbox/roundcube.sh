#!/bin/bash
# The address book and a sender identity: 10 writes, plus login and logout.
set -euo pipefail; n=s$RANDOM$RANDOM; j=$(mktemp); trap 'rm "$j"' EXIT
c() { curl -fsSL -m 60 -b "$j" -c "$j" "http://127.0.0.1:43140/?_task=$1" ${2:+-d "_token=$t&$2" -H "X-Roundcube-Request: $t"}; }
pick() { grep -oP "$1" | sed -n 1p || { echo "response does not match $1" >&2; return 1; }; }
ok() { pick 'display_message\(.*?confirmation'; }
A='addressbook&_source=0&_remote=1&_action'; F='addressbook&_source=0&_framed=1&_action'
{
t=$(c login | pick '"request_token":"\K\w+')
t=$(c login '_action=login&_user=trial@example.test&_pass=trial-trial' | pick '"request_token":"\K\w+')
c 'mail&_action=list&_mbox=INBOX&_remote=1' | jq -e '.env.messagecount>=0'
g=$(c "$A=group-create" "_source=0&_name=Team-$n" | jq -r .exec | pick '"id":"?\K\d+')
c "$F=save" "_firstname=Sam&_surname=$n&_email[]=$n@example.test&_subtype_email[]=work" | ok
k=$(c "$A=search&_q=$n&_headers=email" | jq -r .exec | pick 'add_contact_row\("?\K\d+')
c "$F=save" "_cid=$k&_firstname=Samuel&_surname=$n&_email[]=$n@example.test&_subtype_email[]=work" | ok
c "$A=group-addmembers" "_source=0&_gid=$g&_cid=$k" | ok
c "$A=group-rename" "_source=0&_gid=$g&_name=Sales-$n" | ok
c "$A=list&_gid=$g" | pick "Samuel $n"
i=$(c 'settings&_action=save-identity&_framed=1' "_name=Sales&_email=$n@example.test&_standard=1" | pick 'update_identity_row\("?\K\d+')
c 'settings&_action=delete-identity&_remote=1' "_iid=$i" | ok
c "$A=group-delmembers" "_source=0&_gid=$g&_cid=$k" | ok
c "$A=delete" "_source=0&_cid=$k" | ok
c "$A=group-delete" "_source=0&_gid=$g" | ok
c "logout&_token=$t"
} >/dev/null; echo ok
