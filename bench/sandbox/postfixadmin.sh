#!/bin/bash
# PostfixAdmin 3.3.13: manage a domain, its mailboxes, aliases and administrator through the HTML forms.
set -Eeuo pipefail
url=http://127.0.0.1:24211; n=$(date +%s)$RANDOM; t=$(mktemp -d)
trap 'rm -rf "$t"' EXIT
trap 'echo "FAILED at line $LINENO ${BASH_LINENO[*]}" >&2' ERR
c() { local path=$1; shift; curl -fsSL -m 60 -b $t/jar -c $t/jar -o $t/page "$url/$path" "$@"; }
see() { grep -qE "$1" $t/page; }
token() { grep -m1 -oP 'name="token" value="\K\w+' $t/page; }
edit() { local path=edit.php?table=$1 f args=(); shift; for f; do args+=(--data-urlencode "value%5B${f%%=*}%5D=${f#*=}"); done; c "$path"; c "$path" -d token=$(token) "${args[@]}"; }
delete() { c list.php?table=domain; c delete.php -d table=$1 -d delete=$2 -d token=$(token); see 'deleted|removed'; }
d=shop$n.test; pw=Trial-pass-42

c login.php; c login.php -d token=$(token) -d fUsername=admin@example.test -d fPassword=$pw -d lang=en; see Logout
edit domain domain=$d description=Shop aliases=10 mailboxes=5 active=1 default_aliases=1 password_expiry=365; see 'has been added'
edit mailbox local_part=ann domain=$d password=$pw password2=$pw name=Ann active=1 welcome_mail=0; see 'has been added'
edit alias localpart=sales domain=$d goto=ann@$d active=1; see 'has been created'
edit admin username=owner@$d password=$pw password2=$pw "domains%5D%5B=$d" active=1; see 'has been added'
edit "mailbox&edit=ann@$d" 'name=Ann Smith' password= password2= active=1; see 'has been updated'
edit "alias&edit=sales@$d" goto=team@example.test active=1; see 'has been updated'
c "list-virtual.php?domain=$d"; see 'Ann Smith'; see team@example.test
c viewlog.php -d fDomain=$d; see sales@$d
delete alias sales@$d
delete mailbox ann@$d
delete admin owner@$d
delete domain $d
echo ok
