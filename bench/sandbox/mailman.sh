#!/bin/bash
# GNU Mailman 3.3.8 with Postorius 1.3.8: manage a domain, a list and its members through the HTML forms.
set -Eeuo pipefail
url=http://127.0.0.1:24212; n=$(date +%s)$RANDOM; t=$(mktemp -d)
trap 'rm -rf "$t"' EXIT
trap 'echo "FAILED at line $LINENO ${BASH_LINENO[*]}" >&2' ERR
c() { local path=$1; shift; curl -fsSL -m 60 -b $t/jar -c $t/jar -o $t/page "$url/$path" "$@"; }
see() { grep -qE "$1" $t/page; }
form() { c "$1"; c "$@" -d csrfmiddlewaretoken=$(grep -m1 -oP 'name="csrfmiddlewaretoken" value="\K\w+' $t/page); }
d=club$n.test; list=postorius/lists/news.$d

form accounts/login/ -d login=admin -d password=Trial-pass-42 -d next=/postorius/lists/; see accounts/logout
form postorius/domains/new/ -d mail_host=$d -d description=Club -d site=1; see 'New Domain registered'
form postorius/domains/$d/ -d description=Chess+club -d site=1; see 'updated'
form postorius/lists/new/ -d listname=news -d mail_host=$d -d list_owner=admin@example.test -d advertised=True -d list_style=legacy-default -d description=News; see 'List created'
form $list/settings/archiving -d archive_policy=private -d archive_rendering_mode=text; see 'settings have been updated'
form $list/mass_subscribe/ -d emails=ann@$d%0Abob@$d -d pre_confirmed=on -d pre_approved=on -d pre_verified=on -d send_welcome_message=False; see 'has been subscribed'
form $list/members/moderator/ -d email=mod@$d -d display_name=Mod; see 'has been added'
form $list/bans/ -d email=spam@$d -d add=1; see 'has been banned'
c $list/members/member/; see ann@$d; see bob@$d
form $list/mass_removal/ -d emails=bob@$d; see 'have been unsubscribed'
c $list/csv_view/; see ann@$d
form $list/delete
form postorius/domains/$d/delete; see 'has been deleted'
echo ok
