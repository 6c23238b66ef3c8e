#!/bin/bash
# A new user joins an organization: 9 writes, plus login and logout.
set -euo pipefail; n=s$RANDOM$RANDOM; B=http://127.0.0.1:43130; d=$(mktemp -d); trap 'rm -r "$d"' EXIT
c() { curl -fsS -m 60 -b "$d/$1" -c "$d/$1" -H "Origin: $B" "$B/api/auth/$2" ${3:+--json "$3"}; }
{
c owner sign-in/email '{"email":"owner@example.test","password":"trial-trial"}'
c user sign-up/email "{\"name\":\"Sam\",\"email\":\"$n@example.test\",\"password\":\"trial-trial\"}"
c user update-user '{"name":"Sam Smith"}'
c user get-session | jq -e '.user.name=="Sam Smith"'
o=$(c owner organization/create "{\"name\":\"Acme\",\"slug\":\"$n\"}" | jq -er .id); O="\"organizationId\":\"$o\""
c owner organization/update "{$O,\"data\":{\"name\":\"Acme Ltd\"}}"
i=$(c owner organization/invite-member "{$O,\"email\":\"$n@example.test\",\"role\":\"member\"}" | jq -e .id)
m=$(c user organization/accept-invitation "{\"invitationId\":$i}" | jq -e .member.id)
c owner organization/update-member-role "{$O,\"memberId\":$m,\"role\":\"admin\"}"
c owner "organization/get-full-organization?organizationId=$o" | jq -e 'any(.members[]; .role=="admin")'
c owner organization/remove-member "{$O,\"memberIdOrEmail\":$m}"
c owner organization/delete "{$O}"
c owner sign-out '{}'
} >/dev/null; echo ok
