#!/bin/bash
# Cacti 1.2.24: manages a site, a CDEF and a user through the HTML forms.
set -euo pipefail; trap 'echo "failed at line $LINENO" >&2' ERR
URL=http://127.0.0.1:24221/cacti; n=smoke$RANDOM$RANDOM
jar=$(mktemp); trap 'rm -f "$jar"' EXIT
get() { page=$(curl -fsSL -m 60 -b "$jar" -c "$jar" "$URL/$1" "${@:2}"); }
match() { [[ $page =~ $1 ]] && echo "${BASH_REMATCH[1]}"; }
has() { [[ $page == *"$1"* ]]; }
lacks() { ! has "$1"; }
# Submits a form with the CSRF token of the current page.
post() {
  local path=$1 args=() f; shift
  for f in "__csrf_magic=$(match '(sid:[a-z0-9,;:]+)')" "$@"; do args+=(--data-urlencode "$f"); done
  get "$path" "${args[@]}"
}
remove() { get "$1"; post "$1" action=actions drp_action=1 "selected_items=a:1:{i:0;s:${#2}:\"$2\";}"; get "$1?filter=$n"; lacks "chk_$2'"; }
site() { get "sites.php?action=edit&id=$1"; post sites.php action=save save_component_site=1 id=$1 name=$n city=$2 address1= address2= state= postal_code= country=Norway timezone=UTC latitude=60 longitude=10 zoom=12 alternate_id= notes=; }

get index.php; post index.php action=login login_username=admin login_password=Trial-pass-42; has logout.php
site 0 Oslo
get "sites.php?filter=$n"; site=$(match 'chk_([0-9]+)')
site $site Bergen
get "sites.php?filter=$n"; has Bergen
get 'cdef.php?action=edit'; post cdef.php action=save save_component_cdef=1 id=0 name=$n
get "cdef.php?filter=$n"; cdef=$(match 'chk_([0-9]+)')
get "cdef.php?action=item_edit&cdef_id=$cdef"; post cdef.php action=save save_component_item=1 id=0 cdef_id=$cdef type=6 value=8192
get "cdef.php?action=edit&id=$cdef"; has cdef=8192
get 'user_admin.php?action=user_edit'; post user_admin.php action=save save_component_user=1 id=0 username=$n full_name=Smoke email_address=$n@example.test password=User-pass-42 password_confirm=User-pass-42 enabled=on realm=0 login_opts=1
get "user_admin.php?filter=$n"; user=$(match 'chk_([0-9]+)')
remove user_admin.php $user
remove cdef.php $cdef
remove sites.php $site
get logout.php; has login_username
echo ok
