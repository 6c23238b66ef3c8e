#!/bin/bash
# DAViCal 1.1: a calendar with an event and a ticket, and an address book with a contact.
set -e
B=http://127.0.0.1:45203/caldav.php/admin; R=$(openssl rand -hex 4); EV=$(cat /proc/sys/kernel/random/uuid); CARD=$(cat /proc/sys/kernel/random/uuid)
dav() { m=$1 p=$2; shift 2; echo "$m $p" >&2; curl -sS --fail-with-body -u admin:secret -X $m "$B$p" "$@"; }
xml() { dav $1 $2 -H 'Content-Type: text/xml' -d "<?xml version=\"1.0\"?>$3" >/dev/null; }
event() { printf '%s\r\n' BEGIN:VCALENDAR VERSION:2.0 PRODID:smoke BEGIN:VEVENT UID:$EV DTSTAMP:20270101T000000Z DTSTART:20270201T100000Z DTEND:20270201T110000Z "SUMMARY:$1" BEGIN:VALARM ACTION:DISPLAY DESCRIPTION:Soon TRIGGER:-PT15M END:VALARM END:VEVENT END:VCALENDAR; }
xml MKCALENDAR /work-$R/ '<C:mkcalendar xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav"><set><prop><displayname>Work</displayname></prop></set></C:mkcalendar>'
xml PROPPATCH /work-$R/ '<propertyupdate xmlns="DAV:"><set><prop><displayname>Team '$R'</displayname></prop></set></propertyupdate>'
ETAG=$(event "Standup $R" | dav PUT /work-$R/$EV.ics -H 'Content-Type: text/calendar' -H 'If-None-Match: *' --data-binary @- -o /dev/null -w '%header{etag}')
event "Retro $R" | dav PUT /work-$R/$EV.ics -H 'Content-Type: text/calendar' -H "If-Match: $ETAG" --data-binary @-
dav GET /work-$R/$EV.ics | grep "Retro $R"
xml MKTICKET /work-$R/ '<ticketinfo xmlns="DAV:"><privilege><read/></privilege><timeout>Second-3600</timeout></ticketinfo>'
xml MKCOL /contacts-$R/ '<mkcol xmlns="DAV:" xmlns:C="urn:ietf:params:xml:ns:carddav"><set><prop><resourcetype><collection/><C:addressbook/></resourcetype></prop></set></mkcol>'
printf '%s\r\n' BEGIN:VCARD VERSION:3.0 UID:$CARD "FN:Bob $R" "N:$R;Bob;;;" "EMAIL:bob-$R@example.com" TEL:555-0100 END:VCARD | dav PUT /contacts-$R/$CARD.vcf -H 'Content-Type: text/vcard' -H 'If-None-Match: *' --data-binary @-
dav DELETE /work-$R/$EV.ics
dav DELETE /contacts-$R/
dav DELETE /work-$R/
